package dev.cairn.it.access;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// The only routes that a read-only certificate may use. Add one only after checking that its
/// handler changes no data, lock, setting or schedule.
final class ReviewedReads {
  /// Cleanup, CheckTxnStatus, CheckSecondaryLocks and ResolveLock decide nothing; `RolesIT` tests
  /// that. RawCoprocessor becomes read-only; `AllFeaturesIT` tests that.
  static final List<String> STORE =
      Stream.of(
              names("grpc.health.v1.Health/", "Check Watch"),
              names(
                  "tikvpb.Tikv/",
                  "BatchCommands GetHealthFeedback GetStoreSafeTS MvccGetByKey Coprocessor"),
              names(
                  "tikvpb.Tikv/Kv",
                  "Get BatchGet BufferBatchGet Scan ScanLock CheckTxnStatus CheckSecondaryLocks"
                      + " Cleanup ResolveLock"),
              names("cdcpb.ChangeData/", "EventFeed EventFeedV2"),
              names(
                  "tikvpb.Tikv/Raw", "Get BatchGet GetKeyTTL Scan BatchScan Checksum Coprocessor"),
              names("GET /", "status livez ready metrics"))
          .flatMap(List::stream)
          .toList();

  static final List<String> BATCH_COMMANDS =
      names(
          "",
          "Get BatchGet BufferBatchGet Scan ScanLock CheckTxnStatus CheckSecondaryLocks ResolveLock"
              + " Cleanup RawGet RawBatchGet RawScan RawBatchScan GetHealthFeedback Empty Coprocessor RawCoprocessor");

  /// Tso advances the timestamp, and the first load of a keyspace splits Regions at its bounds.
  /// Every reader needs both.
  static final List<String> PD =
      Stream.of(
              names("grpc.health.v1.Health/", "Check Watch"),
              names("pdpb.PD/", "Tso IsBootstrapped QueryRegion ScanRegions BatchScanRegions"),
              names(
                  "pdpb.PD/Get",
                  "Members ClusterInfo ClusterConfig Store AllStores MinTS ExternalTimestamp"),
              names(
                  "pdpb.PD/Get",
                  "Region PrevRegion RegionByID Operator GCSafePoint GCSafePointV2 GCState"),
              names("keyspacepb.Keyspace/", "LoadKeyspace LoadKeyspaceByID LookupKeyspace"),
              names("cairnpb.ClusterTime/", "GetClusterTime"),
              names(
                  "",
                  "etcdserverpb.KV/Range etcdserverpb.Cluster/MemberList"
                      + " meta_storagepb.MetaStorage/Get"),
              names("GET /", "livez ready metrics pd/ping pd/api/v2/ready"),
              names(
                  "GET /pd/api/v1/",
                  "ping health version status members leader config/replicate min-resolved-ts"
                      + " min-resolved-ts/1 tls/revoked"))
          .flatMap(List::stream)
          .toList();

  private ReviewedReads() {}

  private static List<String> names(String prefix, String names) {
    return Arrays.stream(names.split(" ")).map(name -> prefix + name).toList();
  }
}
