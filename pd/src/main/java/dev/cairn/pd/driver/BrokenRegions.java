package dev.cairn.pd.driver;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A priority queue of Regions whose replicas need repair, closest to losing quorum first. Not
/// thread-safe.
final class BrokenRegions {
  private final TreeSet<Broken> inOrder =
      new TreeSet<>(Comparator.comparingInt(Broken::spare).thenComparingLong(Broken::region));
  private final Map<Long, Broken> byId = new HashMap<>();

  /// @param spare how many more live voters the Region can lose and still have a quorum
  private record Broken(long region, int spare) {}

  void put(long region, int spare) {
    remove(region);
    var broken = new Broken(region, spare);
    byId.put(region, broken);
    inOrder.add(broken);
  }

  void remove(long region) {
    var known = byId.remove(region);
    if (known != null) {
      inOrder.remove(known);
    }
  }

  /// Removes and returns the most urgent Region id, or null if the queue is empty.
  @Nullable Long take() {
    var first = inOrder.pollFirst();
    if (first == null) {
      return null;
    }
    byId.remove(first.region);
    return first.region;
  }
}
