package dev.cairn.server.grpc.access;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.server.handler.RpcTable;

/// What each route of a store requires. A route requires ADMIN unless it is listed here, by a row
/// of the [RpcTable] or by an extension.
public final class StorePermissions {
  static final String TIKV = "tikvpb.Tikv/";

  /// The routes of the status port, and those of the gRPC port that every store has besides its
  /// rows.
  public static final PermissionTable CORE =
      PermissionTable.EMPTY
          .with(Permission.PUBLIC, "GET /", "status", "livez", "ready", "ready/*")
          .with(Permission.CLIENT, "GET /", "metrics")
          .with(Permission.CLIENT, "grpc.health.v1.Health/", "Check", "Watch")
          // Each command of a batch is checked as the method that has the same request.
          .with(Permission.CLIENT, TIKV, "BatchCommands")
          .with(Permission.INSPECT, "GET /", "config", "config/changed")
          .with(Permission.INSPECT, "debugpb.Debug/", "RegionInfo")
          .with(Permission.INSPECT, "GET /", "tls", "tls/revoked")
          .with(Permission.INSPECT, "diagnosticspb.Diagnostics/", "server_info")
          .with(Permission.INSPECT, "deadlock.Deadlock/", "GetWaitForEntries")
          .with(Permission.INSPECT, "GET /", "encryption")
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

  /// Whether only other stores may call the route.
  public static boolean isForMembers(String route) {
    return CORE.required(route) == Permission.MEMBER;
  }

  /// [#CORE] and the routes of `rpcs`.
  public static PermissionTable of(RpcTable rpcs) {
    var table = CORE;
    for (var rpc : rpcs.rows()) {
      table = table.with(rpc.access().permission(), TIKV, rpc.method().getName());
    }
    return table;
  }
}
