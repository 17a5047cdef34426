package dev.cairn.pd.rescue;

import dev.cairn.engine.replicated.Region;
import java.util.List;
import java.util.Set;

/// One store's part of an unsafe recovery plan. On receiving it, even if empty, the store reports
/// its peers within about a second.
///
/// @param lost the permanently failed stores
/// @param lead the Regions whose peer on this store becomes force leader
/// @param create the empty Regions to create on this store
public record RescueOrder(Set<Long> lost, List<Long> lead, List<Region> create) {
  public RescueOrder {
    lost = Set.copyOf(lost);
    lead = List.copyOf(lead);
    create = List.copyOf(create);
  }
}
