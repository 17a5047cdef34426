package dev.cairn.benchmarks.br;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.cairn.base.config.ByteSize;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kvproto.backup.File;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.SetDownloadSpeedLimitRequest;
import kvproto.import_sstpb.SwitchMode;
import kvproto.import_sstpb.SwitchModeRequest;
import kvproto.kvrpcpb.APIVersion;
import kvproto.metapb.Store;

/// One restore: it prepares PD and the stores, splits the Regions, and imports the files.
///
/// @param rateLimit in bytes per second and store; 0 for none
record RestoreRun(BrConnection connection, BrStorage storage, RestoreMode mode, long rateLimit) {
  private static final int IMPORTS_PER_STORE_THREAD = 8;

  /// `files` are in key order.
  void run(List<File> files, APIVersion backupApiVersion) {
    var stores = connection.stores();
    var config = stores.stream().map(connection::storeConfig).toList().getFirst();
    int concurrency = IMPORTS_PER_STORE_THREAD * config.requiredAt("/import/num-threads").asInt();
    var groups = mergeSmallRanges(files, config.required("coprocessor"));
    callAll(stores, ImportSSTGrpc.getMultiIngestMethod(), MultiIngestRequest.getDefaultInstance());
    var taskId = UUID.randomUUID().toString();
    try (var _ = new SchedulerPause(connection)) {
      prepare(stores, SwitchMode.Import, taskId, rateLimit);
      try {
        new RegionSplitter(connection, mode).splitAndScatter(splitKeys(groups));
        var importer = new FileImporter(connection, storage, mode, backupApiVersion);
        // Without tables each file goes alone, so a write file may precede its default file.
        var imports =
            mode instanceof RestoreMode.Tables ? groups : files.stream().map(List::of).toList();
        BrConnection.inParallel(imports, concurrency, importer::importFiles);
      } finally {
        prepare(stores, SwitchMode.Normal, taskId, 0);
      }
    }
  }

  private void prepare(List<Store> stores, SwitchMode storeMode, String taskId, long limit) {
    var request = SwitchModeRequest.newBuilder().setMode(storeMode).build();
    callAll(stores, ImportSSTGrpc.getSwitchModeMethod(), request);
    if (rateLimit > 0) {
      callAll(
          stores,
          ImportSSTGrpc.getSetDownloadSpeedLimitMethod(),
          SetDownloadSpeedLimitRequest.newBuilder()
              .setSpeedLimit(limit)
              .setTaskId(taskId)
              .setTtlSeconds(BrConnection.HOLD.toSeconds())
              .build());
    }
  }

  private <Q, R> void callAll(List<Store> stores, MethodDescriptor<Q, R> method, Q request) {
    for (var store : stores) {
      connection.runRetrying(() -> connection.call(store.getId(), method, request));
    }
  }

  /// Groups the files of adjoining ranges that fit into one Region.
  private List<List<File>> mergeSmallRanges(List<File> files, JsonNode limits) {
    long bytesMax = ByteSize.parse(limits.required("region-split-size").asText()).bytes();
    long pairsMax = limits.required("region-split-keys").asLong();
    var byRange =
        files.stream()
            .collect(
                Collectors.groupingBy(File::getStartKey, LinkedHashMap::new, Collectors.toList()));
    var groups = new ArrayList<List<File>>();
    for (var range : byRange.values()) {
      if (!groups.isEmpty() && isSameTable(groups.getLast().getLast(), range.getFirst())) {
        var merged = Stream.concat(groups.getLast().stream(), range.stream()).toList();
        if (merged.stream().mapToLong(File::getTotalBytes).sum() <= bytesMax
            && merged.stream().mapToLong(File::getTotalKvs).sum() <= pairsMax) {
          groups.set(groups.size() - 1, merged);
          continue;
        }
      }
      groups.add(range);
    }
    return groups;
  }

  private boolean isSameTable(File first, File second) {
    return !(mode instanceof RestoreMode.Tables tables)
        || tables.rule(first.getStartKey()).equals(tables.rule(second.getStartKey()));
  }

  private List<ByteString> splitKeys(List<List<File>> groups) {
    return groups.stream()
        .map(group -> mode.rewrite(group.getLast().getEndKey()))
        .filter(key -> !key.isEmpty())
        .sorted(Bounds.ORDER)
        .toList();
  }
}
