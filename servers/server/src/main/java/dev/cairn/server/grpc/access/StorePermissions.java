package dev.cairn.server.grpc.access;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.server.rpc.RpcTable;

/// What each route of a store requires: the rows of [RpcTable], and the routes listed here. All
/// others require ADMIN.
public final class StorePermissions {
  static final String TIKV = "tikvpb.Tikv/";

  /// The routes of the gRPC port and of the status port.
  public static final PermissionTable TABLE =
      ofRpcTable()
          .with(Permission.PUBLIC, "GET /", "status", "livez", "ready", "ready/*")
          .with(Permission.CLIENT, "GET /", "metrics")
          .with(Permission.CLIENT, "grpc.health.v1.Health/", "Check", "Watch")
          // Each command of a batch is checked as the method that has the same request.
          .with(Permission.CLIENT, TIKV, "BatchCommands")
          // FeedAuthorizer checks each subscription.
          .with(Permission.READ, "cdcpb.ChangeData/", "EventFeed", "EventFeedV2")
          .with(Permission.INSPECT, "GET /", "config", "config/changed")
          .with(Permission.INSPECT, "debugpb.Debug/", "RegionInfo")
          .with(Permission.INSPECT, "diagnosticspb.Diagnostics/", "server_info")
          .with(Permission.INSPECT, "deadlock.Deadlock/", "GetWaitForEntries")
          .with(
              Permission.INSPECT,
              "logbackup.LogBackup/",
              "GetLastFlushTSOfRegion",
              "SubscribeFlushEvent")
          .with(
              Permission.MEMBER,
              TIKV,
              "Raft",
              "BatchRaft",
              "Snapshot",
              "TabletSnapshot",
              "CheckLeader")
          .with(Permission.MEMBER, "deadlock.Deadlock/", "Detect");

  private StorePermissions() {}

  private static PermissionTable ofRpcTable() {
    var table = PermissionTable.EMPTY;
    for (var rpc : RpcTable.rows()) {
      table = table.with(rpc.access().permission(), TIKV, rpc.method().getName());
    }
    return table;
  }
}
