package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.schedule.operator.Operator;
import java.util.Set;

/// An enabled scheduler.
///
/// @param name the name that tools use
/// @param kinds the kinds of operator it creates; it does not run while all of them are at their
///   limit
public record Scheduler(
    String name,
    Set<Operator.Kind> kinds,
    OnlineConfig<? extends SchedulerConfig> settings,
    SchedulingStrategy strategy) {
  /// Whether it forbids transferring leaders to the store.
  public boolean blocksLeaderTransferIn(long store) {
    return strategy.blocksLeaderTransferIn(store);
  }
}
