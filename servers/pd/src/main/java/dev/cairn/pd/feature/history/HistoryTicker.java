package dev.cairn.pd.feature.history;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryProgress;
import dev.cairn.pd.service.safepoint.GcState;
import dev.cairn.pd.service.safepoint.GcStateManager;
import kvproto.cairnpb.LogTaskInfo;

/// Advances unsafe recovery, which must record its breaks in history first, and then the record.
///
/// Thread: the leader's timer.
record HistoryTicker(
    BreakStore breaks, PlacementDriver driver, GcStateManager gc, LogBackupTasks logTasks) {

  void tick() {
    driver.tickUnsafeRecovery(this::record);
    breaks.tick(
        gc.recentStates().stream().mapToLong(GcState::gcSafePoint).min().orElse(0),
        logTasks.task().map(LogTaskInfo::getCheckpoint).orElse(Timestamps.MAX));
  }

  private void record(UnsafeRecoveryProgress progress) {
    var plan = progress.plan();
    if (progress.state() != UnsafeRecoveryProgress.State.RUNNING) {
      breaks.endUnsafeRecovery();
    } else if (plan != null) {
      breaks.beginUnsafeRecovery(plan.ranges());
    }
  }
}
