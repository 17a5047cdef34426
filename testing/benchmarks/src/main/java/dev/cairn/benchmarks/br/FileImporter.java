package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import kvproto.backup.File;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.DownloadResponse;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.SSTMeta;
import kvproto.kvrpcpb.APIVersion;
import kvproto.pdpb.Region;

/// Imports files: for each Region that they overlap, every replica downloads them and the leader
/// ingests them. Thread-safe.
final class FileImporter {
  private static final Duration ELECTION_PAUSE = Duration.ofMillis(100);

  private final BrConnection connection;
  private final BrStorage storage;
  private final RestoreMode mode;
  private final APIVersion backupApiVersion;
  private final String cacheId = "BR-" + UUID.randomUUID();

  FileImporter(
      BrConnection connection, BrStorage storage, RestoreMode mode, APIVersion backupApiVersion) {
    this.connection = connection;
    this.storage = storage;
    this.mode = mode;
    this.backupApiVersion = backupApiVersion;
  }

  /// `files` are in key order. Any failure but NotLeader starts all their Regions again.
  void importFiles(List<File> files) {
    connection.runRetrying(() -> {
      for (var region : connection.regions(start(files.getFirst()), end(files.getLast()))) {
        var downloaded =
            files.stream()
                .filter(file -> overlaps(file, region.getRegion()))
                .flatMap(file -> download(file, region.getRegion()).stream())
                .toList();
        if (!downloaded.isEmpty()) {
          connection.listener().onDownloaded(region);
          ingest(downloaded, region);
        }
      }
    });
  }

  private ByteString start(File file) {
    return mode.stored(mode.rewrite(file.getStartKey()));
  }

  private ByteString end(File file) {
    return mode.stored(mode.rewrite(file.getEndKey()));
  }

  private boolean overlaps(File file, kvproto.metapb.Region region) {
    return Bounds.isBefore(start(file), region.getEndKey())
        && Bounds.isBefore(region.getStartKey(), end(file));
  }

  /// Empty if the file has no key in the Region.
  private Optional<SSTMeta> download(File file, kvproto.metapb.Region region) {
    var request = request(file, region);
    var responses = new CopyOnWriteArrayList<DownloadResponse>();
    BrConnection.inParallel(
        region.getPeersList(),
        region.getPeersCount(),
        peer ->
            responses.add(
                connection.call(peer.getStoreId(), ImportSSTGrpc.getDownloadMethod(), request)));
    for (var response : responses) {
      if (response.hasError()) {
        throw new RetryException("download", response.getError());
      }
    }
    // BR uses the response of any replica.
    if (responses.stream().map(DownloadResponse::getRange).distinct().count() > 1) {
      throw new BrException("the replicas disagree about " + file.getName() + ": " + responses);
    }
    var response = responses.getFirst();
    if (response.getIsEmpty()) {
      return Optional.empty();
    }
    var sst = request.getSst().toBuilder().setApiVersion(backupApiVersion);
    sst.getRangeBuilder()
        .setStart(mode.ingestBound(response.getRange().getStart()))
        .setEnd(mode.ingestBound(response.getRange().getEnd()));
    return Optional.of(sst.build());
  }

  private DownloadRequest request(File file, kvproto.metapb.Region region) {
    var request =
        DownloadRequest.newBuilder()
            .setStorageBackend(storage.backend())
            .setCipherInfo(storage.cipher())
            .setStorageCacheId(cacheId)
            .setName(file.getName());
    request
        .getSstBuilder()
        .setUuid(ByteString.fromHex(UUID.randomUUID().toString().replace("-", "")))
        .setCfName(columnFamily(file))
        .setLength(file.getSize())
        .setRegionId(region.getId())
        .setRegionEpoch(region.getRegionEpoch())
        .setCipherIv(file.getCipherIv());
    mode.describe(file, region, request);
    return request.build();
  }

  private static String columnFamily(File file) {
    return Stream.of("default", "write")
        .filter(file.getName()::contains)
        .findFirst()
        .orElse(file.getCf());
  }

  private void ingest(List<SSTMeta> files, Region first) {
    long deadline = System.nanoTime() + connection.timeout().toNanos();
    var region = first;
    while (true) {
      var request =
          MultiIngestRequest.newBuilder()
              .setContext(
                  BrConnection.context(region).setRequestSource(BrConnection.REQUEST_SOURCE))
              .addAllSsts(files)
              .build();
      var response =
          connection.call(
              region.getLeader().getStoreId(), ImportSSTGrpc.getMultiIngestMethod(), request);
      if (!response.hasError()) {
        return;
      }
      var failure = new RetryException("ingest", response.getError());
      if (!response.getError().hasNotLeader() || System.nanoTime() - deadline > 0) {
        throw failure;
      }
      connection.listener().onRetry(String.valueOf(failure.getMessage()));
      region = withNewLeader(region, response.getError().getNotLeader());
    }
  }

  private Region withNewLeader(Region region, kvproto.errorpb.NotLeader error) {
    if (error.hasLeader()) {
      return region.toBuilder().setLeader(error.getLeader()).build();
    }
    BrConnection.pause(ELECTION_PAUSE);
    var current = connection.region(region.getRegion().getStartKey());
    if (current.getRegion().getId() != region.getRegion().getId()
        || !current.getRegion().getRegionEpoch().equals(region.getRegion().getRegionEpoch())) {
      throw new RetryException("the Region has changed since the download");
    }
    return current;
  }
}
