package dev.cairn.server.grpc.access;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;

/// What each route of a store requires. Unlisted routes require ADMIN.
public final class StorePermissions {
  static final String TIKV = "tikvpb.Tikv/";

  /// The routes of the gRPC port and of the status port.
  public static final PermissionTable TABLE =
      PermissionTable.EMPTY
          .with(Permission.PUBLIC, "GET /", "status", "livez", "ready", "ready/*")
          .with(Permission.CLIENT, "GET /", "metrics")
          .with(Permission.CLIENT, "grpc.health.v1.Health/", "Check", "Watch")
          // Each command of a batch is checked as the method that has the same request.
          .with(Permission.CLIENT, TIKV, "BatchCommands", "GetHealthFeedback", "GetStoreSafeTS")
          .with(
              Permission.READ,
              TIKV,
              "KvGet",
              "KvBatchGet",
              "KvBufferBatchGet",
              "KvScan",
              "KvScanLock",
              "MvccGetByKey",
              "Coprocessor")
          .with(
              Permission.READ,
              TIKV,
              "RawGet",
              "RawBatchGet",
              "RawGetKeyTTL",
              "RawScan",
              "RawBatchScan",
              "RawChecksum")
          // Readers send these when they meet a lock. RequestPolicy removes their effects.
          .with(Permission.READ, TIKV, "KvCheckTxnStatus", "KvCheckSecondaryLocks", "KvResolveLock")
          .with(
              Permission.WRITE,
              TIKV,
              "KvPrewrite",
              "KvCommit",
              "KvBatchRollback",
              "KvCleanup",
              "KvFlush",
              "KvDeleteRange")
          .with(
              Permission.WRITE,
              TIKV,
              "KvPessimisticLock",
              "KVPessimisticRollback",
              "KvTxnHeartBeat",
              "BroadcastTxnStatus")
          .with(
              Permission.WRITE,
              TIKV,
              "RawPut",
              "RawBatchPut",
              "RawDelete",
              "RawBatchDelete",
              "RawDeleteRange",
              "RawCompareAndSwap")
          .with(Permission.INSPECT, "GET /", "config", "config/changed")
          .with(Permission.INSPECT, TIKV, "GetLockWaitInfo")
          .with(Permission.INSPECT, "debugpb.Debug/", "RegionInfo")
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
}
