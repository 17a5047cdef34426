package dev.cairn.pd.schedule.unsaferecovery;

import dev.cairn.engine.replicated.Region;
import java.util.List;
import java.util.Set;

/// One store's part of an unsafe recovery plan. On receiving it, even if empty, the store reports
/// its peers within about a second.
///
/// @param failedStores the permanently failed stores
/// @param forceLeaderRegions the Regions whose peer on this store becomes force leader
/// @param emptyRegions the empty Regions to create on this store
public record StoreRecoveryPlan(
    Set<Long> failedStores, List<Long> forceLeaderRegions, List<Region> emptyRegions) {
  public StoreRecoveryPlan {
    failedStores = Set.copyOf(failedStores);
    forceLeaderRegions = List.copyOf(forceLeaderRegions);
    emptyRegions = List.copyOf(emptyRegions);
  }
}
