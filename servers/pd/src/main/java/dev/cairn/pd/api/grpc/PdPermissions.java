package dev.cairn.pd.api.grpc;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import dev.cairn.pd.service.etcd.EtcdStore;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// What each route of PD requires. Unlisted routes require ADMIN.
public final class PdPermissions {
  private static final String PD = "pdpb.PD/";
  private static final String GET_API = "GET /pd/api/v1/";

  /// The routes by which any role may read etcd keys. All other etcd reads require INSPECT or more.
  static final Set<String> ETCD_READS =
      Set.of("etcdserverpb.KV/Range", "meta_storagepb.MetaStorage/Get");

  /// The etcd keys that require INSPECT, as the routes that show their content do: Cairn's own,
  /// such as functions, quotas and jobs; resource groups; and the global config.
  static final List<KeyRange> INSPECTED_ETCD_KEYS =
      Stream.of(
              "/cairn/",
              "resource_group/settings/",
              "resource_group/keyspace/settings/",
              "/global/config/")
          .map(BlockingEtcd::under)
          .map(request -> EtcdStore.rangeOf(request.getKey(), request.getRangeEnd()))
          .toList();

  /// The routes of the client port, to which the extensions add theirs.
  public static final PermissionTable CLIENT_PORT =
      PermissionTable.EMPTY
          .with(Permission.PUBLIC, "GET /", "livez", "ready")
          .with(Permission.CLIENT, "GET /", "ready/*", "metrics", "pd/ping", "pd/api/v2/ready")
          .with(
              Permission.CLIENT,
              GET_API,
              "ping",
              "health",
              "version",
              "status",
              "members",
              "leader")
          .with(
              Permission.CLIENT,
              GET_API,
              "config/replicate",
              "min-resolved-ts",
              "min-resolved-ts/*")
          // A gateway enforces the revoked keys too.
          .with(Permission.CLIENT, GET_API, "tls/revoked")
          .with(Permission.CLIENT, "grpc.health.v1.Health/", "Check", "Watch")
          .with(
              Permission.CLIENT,
              PD,
              "GetMembers",
              "GetClusterInfo",
              "GetClusterConfig",
              "IsBootstrapped",
              "GetStore",
              "GetAllStores")
          .with(Permission.CLIENT, PD, "Tso", "GetMinTS", "GetExternalTimestamp")
          .with(
              Permission.CLIENT,
              PD,
              "GetRegion",
              "GetPrevRegion",
              "GetRegionByID",
              "QueryRegion",
              "ScanRegions",
              "BatchScanRegions",
              "GetOperator")
          .with(
              Permission.CLIENT,
              "keyspacepb.Keyspace/",
              "LoadKeyspace",
              "LoadKeyspaceByID",
              "LookupKeyspace")
          // client-go reads the GC safe point with an etcd client, which also lists the members.
          .with(Permission.CLIENT, "etcdserverpb.", "KV/Range", "Cluster/MemberList")
          .with(Permission.CLIENT, "meta_storagepb.MetaStorage/", "Get")
          .with(Permission.INSPECT, "GET /", "pd/api/*", "dashboard", "dashboard/*")
          // The metadata holds the credentials of the log backup task.
          .with(Permission.ADMIN, "GET ", RecoveryApi.METADATA)
          .with(Permission.MEMBER, "POST ", RecoveryApi.POLL)
          .with(Permission.INSPECT, "keyspacepb.Keyspace/", "GetAllKeyspaces")
          .with(
              Permission.INSPECT,
              "etcdserverpb.",
              "Watch/Watch",
              "Maintenance/Status",
              "Lease/LeaseTimeToLive",
              "Lease/LeaseLeases")
          .with(Permission.INSPECT, "meta_storagepb.MetaStorage/", "Watch")
          .with(Permission.INSPECT, PD, "LoadGlobalConfig", "WatchGlobalConfig")
          .with(
              Permission.MEMBER,
              PD,
              "Bootstrap",
              "AllocID",
              "PutStore",
              "StoreHeartbeat",
              "RegionHeartbeat")
          .with(
              Permission.MEMBER,
              PD,
              "AskSplit",
              "AskBatchSplit",
              "ReportSplit",
              "ReportBatchSplit",
              "ReportBuckets",
              "ReportMinResolvedTS")
          .with(Permission.INSPECT, "diagnosticspb.Diagnostics/", "server_info");

  /// The routes of the peer port.
  static final PermissionTable PEER_PORT = PermissionTable.EMPTY.with(Permission.MEMBER, "", "*");

  private PdPermissions() {}
}
