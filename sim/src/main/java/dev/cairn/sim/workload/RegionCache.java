package dev.cairn.sim.workload;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A client's cache of Regions and their leaders.
///
/// Used by one fiber.
final class RegionCache {
  private final TreeMap<Key, Known> byStart = new TreeMap<>();

  /// @param leader null if unknown
  record Known(Region region, @Nullable Peer leader) {}

  @Nullable Known find(Key key) {
    var entry = byStart.floorEntry(key);
    return entry != null && entry.getValue().region().range().contains(key)
        ? entry.getValue()
        : null;
  }

  void put(Region region, @Nullable Peer leader) {
    byStart.values().removeIf(known -> known.region().range().overlaps(region.range()));
    byStart.put(region.range().start(), new Known(region, leader));
  }

  void putAll(List<Region> regions) {
    regions.forEach(region -> put(region, null));
  }

  void forget(Known known) {
    byStart.remove(known.region().range().start());
  }
}
