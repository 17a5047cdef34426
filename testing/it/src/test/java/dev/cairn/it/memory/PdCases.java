package dev.cairn.it.memory;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import kvproto.cairnpb.DeployFunctionRequest;
import kvproto.metapb.Region;
import kvproto.pdpb.AllocIDRequest;
import kvproto.pdpb.AskBatchSplitRequest;
import kvproto.pdpb.BatchScanRegionsRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.KeyRange;
import kvproto.pdpb.QueryRegionRequest;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.ReportBatchSplitRequest;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.ScatterRegionRequest;
import kvproto.pdpb.SetGCBarrierRequest;
import kvproto.pdpb.SetGlobalGCBarrierRequest;
import kvproto.pdpb.SplitAndScatterRegionsRequest;
import kvproto.pdpb.SplitRegionsRequest;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.UpdateServiceGCSafePointRequest;
import kvproto.pdpb.UpdateServiceSafePointV2Request;

/// PD's gRPC services other than etcd's. They see many Regions with long keys, which the test
/// reports in the store's name. Clients cannot find the store's data afterwards.
record PdCases(Catalog catalog, GrpcCaller pd) {
  /// The id of the first reported Region, which `pd.txt` uses too.
  private static final long FIRST_REGION = 1_000_000;

  private static final int REGIONS = 2_000;
  private static final int KEY_BYTES = 1_000;

  /// Nearly the most that a client's request can have.
  private static final String LONG_TEXT = "t".repeat(3_900_000);

  void addOthers() {
    addSafePoints();
    var service = catalog.service(pd, "pdpb.PD");
    service.addStream(
        "Tso",
        "the most timestamps",
        () -> List.of(TsoRequest.newBuilder().setCount(1 << 17)),
        () -> _ -> true);
    service.add("AllocID", "the most ids", () -> AllocIDRequest.newBuilder().setCount(100_000));
    service.addPlain(
        """
        GetClusterInfo GetMembers Bootstrap IsBootstrapped GetStore PutStore GetAllStores
        StoreHeartbeat GetRegionByID GetClusterConfig PutClusterConfig GetOperator ReportBuckets
        SetExternalTimestamp GetExternalTimestamp GetMinTS ReportMinResolvedTS
        """);
    service.addUnsupported(
        """
        IsSnapshotRecovering AskSplit ReportSplit WatchGCSafePointV2 SyncRegions SyncMaxTS
        GetDCLocationInfo
        """);
    addOtherServices();
    StoreServiceCases.addCommonServices(catalog, pd);
  }

  private static ByteString bound(int index) {
    return index == 0 || index == REGIONS
        ? ByteString.EMPTY
        : ByteString.copyFromUtf8(10_000 + index + "k".repeat(KEY_BYTES));
  }

  private Region region(int index) {
    var region =
        Region.newBuilder()
            .setId(FIRST_REGION + index)
            .setStartKey(bound(index))
            .setEndKey(bound(index + 1));
    region.getRegionEpochBuilder().setConfVer(1).setVersion(FIRST_REGION);
    return region
        .addPeers(pd.context().getPeer().toBuilder().setId(2 * FIRST_REGION + index))
        .build();
  }

  private List<Region> regions() {
    return IntStream.range(0, REGIONS).mapToObj(this::region).toList();
  }

  void addRegions() {
    var service = catalog.service(pd, "pdpb.PD");
    var manyKeys = IntStream.range(1, 2_000).mapToObj(PdCases::bound).toList();
    service.add(
        "ReportBatchSplit",
        "many Regions",
        () -> ReportBatchSplitRequest.newBuilder().addAllRegions(regions()));
    service.addStream(
        "RegionHeartbeat",
        "many Regions",
        () ->
            regions().stream()
                .map(region ->
                    RegionHeartbeatRequest.newBuilder()
                        .setRegion(region)
                        .setLeader(region.getPeers(0))
                        .setApproximateSize(100 << 20))
                .toList(),
        () -> GrpcCaller.TO_THE_END);
    service.add("ScanRegions", "everything", ScanRegionsRequest::newBuilder);
    catalog.add(
        "pdpb.PD/ScanRegions",
        "everything, by many callers",
        () ->
            Catalog.atOnce(
                8, () -> pd.call("pdpb.PD/ScanRegions", ScanRegionsRequest.newBuilder())));
    service.add(
        "BatchScanRegions",
        "everything many times",
        () ->
            BatchScanRegionsRequest.newBuilder()
                .addAllRanges(Collections.nCopies(100_000, KeyRange.getDefaultInstance()))
                .setNeedBuckets(true));
    service.add(
        "QueryRegion",
        "every Region",
        () ->
            QueryRegionRequest.newBuilder()
                .addAllIds(regions().stream().map(Region::getId).toList())
                .addAllKeys(manyKeys));
    for (var method : List.of("GetRegion", "GetPrevRegion")) {
      service.add(
          method,
          "a long key",
          () -> GetRegionRequest.newBuilder().setRegionKey(ByteString.copyFromUtf8(LONG_TEXT)));
    }
    service.add(
        "AskBatchSplit",
        "the most Regions",
        () -> AskBatchSplitRequest.newBuilder().setRegion(region(0)).setSplitCount(2_048));
    service.add(
        "ScatterRegion",
        "every Region",
        () ->
            ScatterRegionRequest.newBuilder()
                .addAllRegionsId(regions().stream().map(Region::getId).toList()));
    service.add(
        "SplitRegions",
        "many keys",
        () -> SplitRegionsRequest.newBuilder().addAllSplitKeys(manyKeys));
    service.add(
        "SplitAndScatterRegions",
        "many keys",
        () -> SplitAndScatterRegionsRequest.newBuilder().addAllSplitKeys(manyKeys));
  }

  private void addSafePoints() {
    var service = catalog.service(pd, "pdpb.PD");
    var id = ByteString.copyFromUtf8(LONG_TEXT);
    service.add(
        "UpdateServiceGCSafePoint",
        "a long id",
        () ->
            UpdateServiceGCSafePointRequest.newBuilder()
                .setServiceId(id)
                .setTTL(60)
                .setSafePoint(Long.MAX_VALUE));
    service.add(
        "UpdateServiceSafePointV2",
        "a long id",
        () ->
            UpdateServiceSafePointV2Request.newBuilder()
                .setServiceId(id)
                .setTtl(60)
                .setSafePoint(Long.MAX_VALUE));
    service.add(
        "SetGCBarrier",
        "a long id",
        () ->
            SetGCBarrierRequest.newBuilder()
                .setBarrierId(LONG_TEXT)
                .setTtlSeconds(60)
                .setBarrierTs(Long.MAX_VALUE));
    service.add(
        "SetGlobalGCBarrier",
        "a long id",
        () ->
            SetGlobalGCBarrierRequest.newBuilder()
                .setBarrierId(LONG_TEXT)
                .setTtlSeconds(60)
                .setBarrierTs(Long.MAX_VALUE));
    service.addPlain(
        """
        GetGCSafePoint UpdateGCSafePoint GetGCSafePointV2 UpdateGCSafePointV2 GetAllGCSafePointV2
        AdvanceGCSafePoint AdvanceTxnSafePoint DeleteGCBarrier DeleteGlobalGCBarrier GetGCState
        GetAllKeyspacesGCStates
        """);
  }

  private void addOtherServices() {
    var keyspaces = catalog.service(pd, "keyspacepb.Keyspace");
    keyspaces.addPlain(
        "LoadKeyspace LookupKeyspace LoadKeyspaceByID UpdateKeyspaceState GetAllKeyspaces");
    keyspaces.addUnsupported("WatchKeyspaces");
    var functions = catalog.service(pd, "cairnpb.FunctionCatalog");
    functions.add(
        "DeployFunction",
        "a large module",
        () -> {
          var request = DeployFunctionRequest.newBuilder();
          request
              .getDefinitionBuilder()
              .setName("large")
              .setModule(ByteString.copyFromUtf8(LONG_TEXT));
          return request;
        });
    functions.addPlain("DeleteFunction ListFunctions FunctionHeartbeat");
    plain(
        "resource_manager.ResourceManager",
        """
        ListResourceGroups GetResourceGroup AddResourceGroup ModifyResourceGroup DeleteResourceGroup
        AcquireTokenBuckets
        """);
    plain(
        "cairnpb.BackupSchedules",
        """
        GetBackupSchedule SetBackupSchedule RemoveBackupSchedule RunBackupSchedule
        BackupScheduleHeartbeat
        """);
    plain(
        "cairnpb.LogBackupTask",
        """
        StartLogTask ChangeLogTask GetLogTaskStatus LogTaskHeartbeat ClaimBackupStorage
        ClaimFullBackup
        """);
    plain("cairnpb.Definitions", "GetDefinitions PutDefinitions DiscardHistory");
    plain("cairnpb.Fences", "GetFences ChangeFence FenceHeartbeat");
    plain("cairnpb.History", "ReportBreak StartHistory ListBreaks");
    plain("cairnpb.Quota", "QuotaHeartbeat");
    plain("cairnpb.ClusterTime", "TimeHeartbeat GetClusterTime");
  }

  private void plain(String service, String methods) {
    catalog.service(pd, service).addPlain(methods);
  }
}
