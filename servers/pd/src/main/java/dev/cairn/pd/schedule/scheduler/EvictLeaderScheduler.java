package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.schedule.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Transfers all leaders off the configured stores and keeps them off, so that the stores can be
/// stopped without disruption.
final class EvictLeaderScheduler implements SchedulingStrategy {
  private final OnlineConfig<StoreListConfig> settings;
  private final LeaderEvictionPlanner evictor = new LeaderEvictionPlanner("evict-leader");

  EvictLeaderScheduler(OnlineConfig<StoreListConfig> settings) {
    this.settings = settings;
  }

  @Override
  public boolean blocksLeaderTransferIn(long store) {
    return settings.get().ids().contains(store);
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    return evictor.nextTransfer(settings.get().ids(), view);
  }
}
