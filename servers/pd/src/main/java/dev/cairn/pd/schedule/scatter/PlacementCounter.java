package dev.cairn.pd.schedule.scatter;

import java.util.HashMap;
import java.util.Map;

/// Counts a group's Regions placed on each store. Not thread-safe.
final class PlacementCounter {
  private final Map<Long, Integer> counts = new HashMap<>();

  void increment(long store) {
    counts.merge(store, 1, Integer::sum);
  }

  int count(long store) {
    return counts.getOrDefault(store, 0);
  }
}
