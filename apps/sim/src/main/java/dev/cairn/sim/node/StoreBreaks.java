package dev.cairn.sim.node;

import dev.cairn.backup.log.LogBackupWorker;
import dev.cairn.backup.log.RangeDeletionGuard;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.BreakGateway;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.mvcc.history.BreakRecorder;
import dev.cairn.mvcc.history.BreakRecordingKv;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.store.Store;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The production path of changes outside transactions, in one run of a store's process.
///
/// Used by the process's fibers.
public final class StoreBreaks {
  private final Store store;
  private final BreakGateway gateway;
  private final BreakRecordingKv recording;
  private final RangeDeletionGuard guard;
  private final boolean hasBackup;
  private @Nullable LogBackupWorker worker;

  StoreBreaks(
      SimulatedCluster cluster,
      SimProcess process,
      Store store,
      SimPdClient pd,
      Consumer<Throwable> onFatal) {
    var env = process.env();
    this.store = store;
    this.gateway = new SimBreakGateway(pd, process, cluster.breaks(), cluster.mutant());
    this.recording =
        new BreakRecordingKv(
            store,
            new BreakRecorder(gateway, env.loops().open("breaks", onFatal), env.random()),
            new PairClassifier(RawFormat.V1));
    this.guard = new RangeDeletionGuard(recording);
    this.hasBackup = cluster.hasBackup();
  }

  BreakGateway gateway() {
    return gateway;
  }

  void attach(LogBackupWorker started) {
    worker = started;
    guard.attach(started);
  }

  /// Whether the store is running a log backup task.
  public boolean isLogging() {
    return worker != null && worker.isRunning();
  }

  /// For range deletions and imports. The guard needs the backup worker, which other runs lack.
  public ReplicatedKv kv() {
    return hasBackup ? guard : recording;
  }

  /// Serves `UnsafeDestroyRange`.
  public void destroyRange(KeyRange range, Consumer<@Nullable RegionError> done) {
    if (hasBackup) {
      guard.destroyRange(range, store::destroyRange, done);
      return;
    }
    recording
        .recorder()
        .run(
            Cause.RANGE_DESTRUCTION,
            range,
            0,
            destroyed -> store.destroyRange(range, destroyed),
            (error, open) -> {
              var _ = open.end(0).thenRun(() -> done.accept(error));
            });
  }
}
