package dev.cairn.pd.schedule.driver;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A priority queue of Regions whose replicas need repair, closest to losing quorum first.
///
/// Regions that had to wait for a store limit are kept aside. Otherwise the next free turn would go
/// to whichever Region is checked first. Not thread-safe.
final class RegionRepairQueue {
  private final TreeSet<Entry> byPriority =
      new TreeSet<>(Comparator.comparingInt(Entry::quorumMargin).thenComparingLong(Entry::region));
  private final TreeSet<Entry> delayed = new TreeSet<>(byPriority.comparator());
  private final Map<Long, Entry> byId = new HashMap<>();

  /// @param quorumMargin how many more live voters the Region can lose and still have a quorum
  private record Entry(long region, int quorumMargin) {}

  void put(long region, int quorumMargin) {
    byPriority.add(register(region, quorumMargin));
  }

  /// Keeps the Region for [#retryDelayed].
  void delay(long region, int quorumMargin) {
    delayed.add(register(region, quorumMargin));
  }

  /// Queues the most urgent of the delayed Regions again.
  void retryDelayed(int count) {
    for (int i = 0; i < count && !delayed.isEmpty(); i++) {
      byPriority.add(delayed.removeFirst());
    }
  }

  boolean isEmpty() {
    return byPriority.isEmpty();
  }

  private Entry register(long region, int quorumMargin) {
    remove(region);
    var entry = new Entry(region, quorumMargin);
    byId.put(region, entry);
    return entry;
  }

  void remove(long region) {
    var known = byId.remove(region);
    if (known != null) {
      byPriority.remove(known);
      delayed.remove(known);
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
