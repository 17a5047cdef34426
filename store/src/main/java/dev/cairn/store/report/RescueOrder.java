package dev.cairn.store.report;

import dev.cairn.engine.replicated.Region;
import java.util.List;
import java.util.Set;

/// PD's unsafe recovery plan for one store, covering Regions that have permanently lost their
/// quorum. It may be delivered more than once.
///
/// @param lost the permanently failed stores
/// @param lead the Regions whose local peer must become force leader
/// @param create the empty Regions to create here, for ranges with no surviving replica
public record RescueOrder(Set<Long> lost, List<Long> lead, List<Region> create) {
  public RescueOrder {
    lost = Set.copyOf(lost);
    lead = List.copyOf(lead);
    create = List.copyOf(create);
  }
}
