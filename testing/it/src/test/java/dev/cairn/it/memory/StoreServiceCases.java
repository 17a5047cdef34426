package dev.cairn.it.memory;

import static dev.cairn.it.memory.DataSet.LONG_LOCKS;
import static dev.cairn.it.memory.DataSet.MANY_LOCKS;
import static dev.cairn.it.memory.DataSet.RAW_LARGE_VALUES;
import static dev.cairn.it.memory.DataSet.RAW_LONG_KEYS;
import static dev.cairn.it.memory.DataSet.TXN_LARGE_VALUES;
import static dev.cairn.it.memory.DataSet.TXN_LARGE_VERSIONS;
import static dev.cairn.it.memory.TikvCases.ONE_BYTE;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.bytes.MemComparable;
import java.util.Collections;
import java.util.List;
import kvproto.cairnpb.CheckRecordsRequest;
import kvproto.cairnpb.FindWrittenRequest;
import kvproto.cairnpb.PrepareAbortRequest;
import kvproto.cairnpb.RepairRecordsRequest;
import kvproto.cairnpb.RestoreChecksumRequest;
import kvproto.cairnpb.RestoreClearRequest;
import kvproto.cairnpb.RestoreRecord;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.cairnpb.TrackedRange;
import kvproto.cairnpb.UndoWriteRequest;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.RawSubscription;
import kvproto.kvrpcpb.ExtraOp;
import kvproto.logbackuppb.GetLastFlushTSOfRegionRequest;
import kvproto.logbackuppb.RegionIdentity;

/// The store's services for feeds, restores, repairs and diagnosis.
record StoreServiceCases(Catalog catalog, TikvCases tikv, GrpcCaller store, DataLoader loader) {
  private static final int REPAIRED_KEYS_MAX = 128;

  void addReadsAndWrites() {
    addFeeds();
    addRestore();
    addUndo();
    var records = catalog.service(store, "cairnpb.Records");
    for (var set : List.of(TXN_LARGE_VALUES, TXN_LARGE_VERSIONS, MANY_LOCKS)) {
      records.add(
          "Check",
          set.name(),
          () -> CheckRecordsRequest.newBuilder().setStartKey(encoded(set.start())));
    }
    records.add(
        "Repair",
        "large values",
        () ->
            RepairRecordsRequest.newBuilder()
                .addAllKeys(encoded(TXN_LARGE_VALUES.keys(0, REPAIRED_KEYS_MAX)))
                .setStartTs(loader.timestamp()));
    var clients = catalog.service(store, "cairnpb.StoreClients");
    clients.addPlain("SyncBlocks");

    var log = catalog.service(store, "logbackup.LogBackup");
    var region = RegionIdentity.newBuilder().setId(1).build();
    log.add(
        "GetLastFlushTSOfRegion",
        "many Regions",
        () ->
            GetLastFlushTSOfRegionRequest.newBuilder()
                .addAllRegions(Collections.nCopies(200_000, region)));
    log.addPlain("FlushNow");
    log.addSilentStream("SubscribeFlushEvent");

    var debug = catalog.service(store, "debugpb.Debug");
    debug.addPlain(
        "RegionInfo RegionSize GetMetrics CheckRegionConsistency GetRegionProperties GetStoreInfo GetClusterInfo GetAllRegionsInStore");
    debug.addUnsupported(
        """
        Get RaftLog ScanMvcc InjectFailPoint RecoverFailPoint ListFailPoints ModifyTikvConfig
        ResetToVersion GetRangeProperties FlashbackToVersion GetRegionReadProgress
        """);
    catalog.service(store, "deadlock.Deadlock").addPlain("GetWaitForEntries Detect");
    catalog.service(store, "cairnpb.StoreFences").addPlain("SyncFences");
    catalog.service(store, "cairnpb.BackupStorage").addPlain("ProbeStorage");
    addCommonServices(catalog, store);
  }

  /// The services that PD has too.
  static void addCommonServices(Catalog catalog, GrpcCaller server) {
    catalog.service(server, "diagnosticspb.Diagnostics").addPlain("search_log server_info");
    var health = catalog.service(server, "grpc.health.v1.Health");
    health.addPlain("Check");
    health.addPlainStream("Watch");
  }

  private void addFeeds() {
    var feeds = catalog.service(store, "cdcpb.ChangeData");
    for (var set : List.of(TXN_LARGE_VERSIONS, MANY_LOCKS, LONG_LOCKS)) {
      feeds.addStream(
          "EventFeedV2",
          set.name(),
          () ->
              List.of(
                  subscription()
                      .setStartKey(encoded(set.start()))
                      .setEndKey(encoded(set.end()))
                      .setCheckpointTs(1)
                      .setExtraOp(ExtraOp.ReadOldValue)),
          () -> StoreServiceCases::endsScan);
    }
    feeds.addStream(
        "EventFeed",
        RAW_LARGE_VALUES.name(),
        () ->
            List.of(
                subscription()
                    .setStartKey(RAW_LARGE_VALUES.start())
                    .setEndKey(RAW_LARGE_VALUES.end())
                    .setKvApi(ChangeDataRequest.KvAPI.RawKV)
                    .setCairnRaw(RawSubscription.getDefaultInstance())),
        () -> StoreServiceCases::endsScan);
  }

  private ChangeDataRequest.Builder subscription() {
    var request = ChangeDataRequest.newBuilder().setRequestId(1);
    request.getHeaderBuilder().setClusterId(store.header().getClusterId()).setTicdcVersion("8.5.0");
    request.getRegisterBuilder();
    return request;
  }

  private static boolean endsScan(Message response) {
    return ((ChangeDataEvent) response)
        .getEventsList().stream()
            .anyMatch(event ->
                event.hasError()
                    || event.getCairnRaw().hasPosition()
                    || event.getEntries().getEntriesList().stream()
                        .anyMatch(row -> row.getType() == Event.LogType.INITIALIZED));
  }

  private void addRestore() {
    var restore = catalog.service(store, "cairnpb.Restore");
    for (boolean ingests : List.of(false, true)) {
      restore.add(
          "Write",
          "many pairs, ingest " + ingests,
          () -> restoreWrite(encoded(tikv.newKeys(50_000)), "").setIngest(ingests));
    }
    // It reads the values, and refuses because they are not its own.
    var write = "cairnpb.Restore/Write";
    catalog.addRefusable(
        write,
        "over large values",
        () ->
            store.call(
                write,
                restoreWrite(RAW_LARGE_VALUES.mostKeys(), "default")
                    .setKeepLiveAt(1)
                    .setUndo(true)));
    for (var set : List.of(RAW_LARGE_VALUES, RAW_LONG_KEYS, DataSet.RAW_SMALL_PAIRS)) {
      restore.add(
          "Checksum",
          set.name(),
          () ->
              RestoreChecksumRequest.newBuilder()
                  .setCf("default")
                  .setStartKey(set.start())
                  .setList(true));
    }
    restore.addPlain("Describe SyncSafePoints");
  }

  private RestoreWriteRequest.Builder restoreWrite(List<ByteString> keys, String rawFamily) {
    var request =
        RestoreWriteRequest.newBuilder().setRawFormat("V1").setCommitTs(loader.timestamp());
    keys.forEach(key ->
        request.addRecords(
            RestoreRecord.newBuilder().setKey(key).setValue(ONE_BYTE).setRawCf(rawFamily)));
    return request;
  }

  private void addUndo() {
    var undo = catalog.service(store, "cairnpb.RawUndo");
    var everything = TrackedRange.newBuilder().setTracker(1).build();
    undo.add("CatchUp", "everything", everything::toBuilder);
    undo.add("StartTracking", "everything", everything::toBuilder);
    undo.add(
        "FindWritten",
        "many keys",
        () ->
            FindWrittenRequest.newBuilder()
                .setTracker(1)
                .addAllKeys(DataSet.RAW_SMALL_PAIRS.mostKeys()));
    undo.add(
        "Write",
        "over large values",
        () -> {
          var request = UndoWriteRequest.newBuilder().setRange(everything);
          RAW_LARGE_VALUES
              .mostKeys()
              .forEach(key ->
                  request
                      .addChangesBuilder()
                      .setKey(key)
                      .setValue(RAW_LARGE_VALUES.value().substring(0, 1))
                      .setIsWritten(true));
          return request;
        });
    undo.add("NarrowTracking", "everything", everything::toBuilder);
    undo.add("StopTracking", "everything", everything::toBuilder);
  }

  void addAbort() {
    catalog
        .service(store, "cairnpb.StoreClients")
        .add(
            "PrepareAbort",
            MANY_LOCKS.name(),
            () -> PrepareAbortRequest.newBuilder().setStartTs(loader.startTs(MANY_LOCKS)));
  }

  void addDeletions() {
    catalog
        .service(store, "cairnpb.Restore")
        .add("Clear", "everything", RestoreClearRequest::newBuilder);
    catalog
        .service(store, "debugpb.Debug")
        .add(
            "Compact",
            "everything",
            () ->
                kvproto.debugpb.CompactRequest.newBuilder()
                    .setDb(kvproto.debugpb.DB.KV)
                    .setCf("write"));
  }

  private static List<ByteString> encoded(List<ByteString> keys) {
    return keys.stream().map(StoreServiceCases::encoded).toList();
  }

  private static ByteString encoded(ByteString key) {
    return ByteString.copyFrom(MemComparable.encode(key.toByteArray()));
  }
}
