package dev.cairn.store.pd;

import dev.cairn.engine.replicated.Region;
import java.util.List;
import java.util.Set;

/// PD's unsafe recovery plan for one store, covering Regions that have permanently lost their
/// quorum. It may be delivered more than once.
///
/// @param failedStores the permanently failed stores
/// @param forceLeaders the Regions whose local peer must become force leader
/// @param creates the empty Regions to create here, for ranges with no surviving replica
public record LocalRecoveryPlan(
    Set<Long> failedStores, List<Long> forceLeaders, List<Region> creates) {
  public LocalRecoveryPlan {
    failedStores = Set.copyOf(failedStores);
    forceLeaders = List.copyOf(forceLeaders);
    creates = List.copyOf(creates);
  }
}
