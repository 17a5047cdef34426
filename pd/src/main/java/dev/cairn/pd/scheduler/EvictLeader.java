package dev.cairn.pd.scheduler;

import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Transfers all leaders off the configured stores and keeps them off, so that the stores can be
/// stopped without disruption.
final class EvictLeader implements Search {
  private final LiveSettings<ChosenStores> settings;
  private final Eviction eviction = new Eviction("evict-leader");

  EvictLeader(LiveSettings<ChosenStores> settings) {
    this.settings = settings;
  }

  @Override
  public boolean keepsLeadersFrom(long store) {
    return settings.get().ids().contains(store);
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    return eviction.from(settings.get().ids(), view);
  }
}
