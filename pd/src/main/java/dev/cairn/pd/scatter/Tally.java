package dev.cairn.pd.scatter;

import java.util.HashMap;
import java.util.Map;

/// Counts a group's Regions placed on each store. Not thread-safe.
final class Tally {
  private final Map<Long, Integer> counts = new HashMap<>();

  void add(long store) {
    counts.merge(store, 1, Integer::sum);
  }

  int of(long store) {
    return counts.getOrDefault(store, 0);
  }
}
