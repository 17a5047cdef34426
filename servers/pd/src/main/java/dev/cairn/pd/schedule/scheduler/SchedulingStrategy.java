package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.schedule.operator.Operator;
import org.jspecify.annotations.Nullable;

/// The algorithm of one scheduler. Not thread-safe.
interface SchedulingStrategy {
  /// The most useful operator, or null if none is needed. The caller starts it before calling
  /// again.
  @Nullable Operator schedule(SchedulerClusterView view);

  /// Whether this scheduler forbids transferring leaders to the store.
  default boolean blocksLeaderTransferIn(long store) {
    return false;
  }

  /// Whether this scheduler forbids transferring leaders away from the store.
  default boolean blocksLeaderTransferOut(long store) {
    return false;
  }
}
