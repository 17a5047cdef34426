package dev.cairn.sim.node;

import dev.cairn.backup.log.LogReport;
import dev.cairn.backup.log.LogTask;
import dev.cairn.base.env.Clock;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcEtcd;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.server.feature.backup.PdLogTaskGateway;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.StartLogTaskRequest;

/// A PD leader's production state of the log backup task and of GC, for one term. After each change
/// it checks that neither the task's checkpoint nor GC is ahead of external storage.
///
/// Used on the leader's serving loop only.
public final class SimLogTasks {
  /// The name of the task.
  public static final String NAME = "simulated";

  private static final String FULL_BACKUP_BARRIER = "full-backup";

  /// The worker retries after any exception, which would hide a bug. The third of these is about a
  /// store that has not yet heard of a newer checkpoint. The workload checks the last.
  private static final List<String> EXPECTED_ERRORS =
      List.of(
          UnreliableStorage.INJECTED,
          "PD does not answer",
          "the GC safe point has passed",
          "the log cannot continue");

  private final SimulatedCluster cluster;
  private final GcStateManager gc;
  private final LogBackupTasks tasks;

  /// No simulated client uses the etcd keys of GC.
  private static final class NoEtcdClients implements GcEtcd {
    @Override
    public void publishTxnSafePoint(GcScope scope, long timestamp) {}

    @Override
    public List<GcBarrier> minStartTimestamps(GcScope scope) {
      return List.of();
    }
  }

  SimLogTasks(SimulatedCluster cluster, MetaStore meta, Clock clock, TsoAllocator oracle) {
    this.cluster = cluster;
    var keyspaces = new KeyspaceManager(meta, clock);
    this.gc =
        new GcStateManager(
            meta, clock, keyspaces, () -> FormatLevel.SUPPORTED, new NoEtcdClients());
    this.tasks = new LogBackupTasks(meta, clock, gc, () -> cluster.backup().allocateTs(oracle));
  }

  void tick() {
    tasks.tick();
  }

  public Optional<LogTask> task() {
    return tasks.task().map(PdLogTaskGateway::decode);
  }

  /// Starts the task unless it exists. Returns false if GC has passed `startTs`.
  public boolean start(long startTs, Duration flushInterval) {
    if (task().isPresent()) {
      return true;
    }
    if (gc.state(GcScope.CLUSTER).txnSafePoint() > startTs) {
      return false;
    }
    tasks.start(
        StartLogTaskRequest.newBuilder()
            .setName(NAME)
            .setStorageUrl("memory://log")
            .setStartTs(startTs)
            .setFlushIntervalMs(flushInterval.toMillis())
            .build());
    return true;
  }

  /// Why the task has failed; empty if it has not.
  public String error() {
    return tasks.task().map(LogTaskInfo::getError).orElse("");
  }

  /// Pauses or resumes the task, unless it has failed. Returns whether that changed it.
  public boolean setPaused(boolean paused) {
    var task = task().filter(found -> found.paused() != paused && error().isEmpty());
    task.map(LogTask::startTs).ifPresent(paused ? tasks::pause : tasks::resume);
    return task.isPresent();
  }

  /// Stops the task. Returns whether there was one.
  public boolean stop() {
    var task = task();
    task.ifPresent(found -> tasks.stop(found.startTs()));
    return task.isPresent();
  }

  Optional<LogTask> heartbeat(LogReport report) {
    var task = tasks.heartbeat(PdLogTaskGateway.encode(report)).map(PdLogTaskGateway::decode);
    task.ifPresent(
        found -> checkNotAhead("the checkpoint in PD", found.checkpoint(), found.startTs()));
    if (!report.error().isEmpty() && EXPECTED_ERRORS.stream().noneMatch(report.error()::contains)) {
      cluster.reportViolation(
          "the log backup fails only after an injected fault",
          "store " + report.store() + ": " + report.error());
    }
    return task;
  }

  /// Holds GC at `backupTs` until [#endFullBackup], and returns it.
  public long beginFullBackup(long backupTs) {
    return gc.setGlobalBarrier(FULL_BACKUP_BARRIER, backupTs, GcBarrier.FOREVER).timestamp();
  }

  /// Returns whether GC was held.
  public boolean endFullBackup() {
    return gc.deleteGlobalBarrier(FULL_BACKUP_BARRIER) != null;
  }

  /// Advances GC as far towards `target` as the barriers allow, and returns the safe point.
  public long advanceGc(long target) {
    long safePoint =
        gc.update(
            GcScope.CLUSTER, points -> points.finishClientRound(points.requestGcSafePoint(target)));
    task().ifPresent(task -> checkNotAhead("the GC safe point", safePoint, task.startTs()));
    return safePoint;
  }

  private void checkNotAhead(String what, long ts, long startTs) {
    long durable = Math.max(startTs, cluster.backup().log().checkpoint());
    if (ts > durable) {
      cluster.reportViolation(
          what + " is never ahead of the checkpoint in external storage",
          "it is at " + ts + ", and the storage at " + durable);
    }
  }
}
