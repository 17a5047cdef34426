package dev.cairn.pd.schedule.driver;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A priority queue of Regions whose replicas need repair, closest to losing quorum first. Not
/// thread-safe.
final class RegionRepairQueue {
  private final TreeSet<Entry> byPriority =
      new TreeSet<>(Comparator.comparingInt(Entry::quorumMargin).thenComparingLong(Entry::region));
  private final Map<Long, Entry> byId = new HashMap<>();

  /// @param quorumMargin how many more live voters the Region can lose and still have a quorum
  private record Entry(long region, int quorumMargin) {}

  void put(long region, int quorumMargin) {
    remove(region);
    var entry = new Entry(region, quorumMargin);
    byId.put(region, entry);
    byPriority.add(entry);
  }

  void remove(long region) {
    var known = byId.remove(region);
    if (known != null) {
      byPriority.remove(known);
    }
  }

  /// Removes and returns the most urgent Region id, or null if the queue is empty.
  @Nullable Long poll() {
    var first = byPriority.pollFirst();
    if (first == null) {
      return null;
    }
    byId.remove(first.region);
    return first.region;
  }
}
