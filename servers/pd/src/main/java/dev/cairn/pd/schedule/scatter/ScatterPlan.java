package dev.cairn.pd.schedule.scatter;

import java.util.List;
import java.util.Map;

/// The target placement of a Region's voters.
///
/// @param targets maps each voter's current store to its target store, which may be the same
/// @param leader the store that gets the leader
record ScatterPlan(Map<Long, Long> targets, long leader) {
  ScatterPlan {
    targets = Map.copyOf(targets);
  }

  /// The target stores.
  List<Long> stores() {
    return targets.values().stream().sorted().toList();
  }
}
