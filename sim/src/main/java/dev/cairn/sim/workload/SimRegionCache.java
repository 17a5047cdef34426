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
final class SimRegionCache {
  private final TreeMap<Key, CachedRegion> byStart = new TreeMap<>();

  /// @param leader null if unknown
  record CachedRegion(Region region, @Nullable Peer leader) {}

  @Nullable CachedRegion find(Key key) {
    var entry = byStart.floorEntry(key);
    return entry != null && entry.getValue().region().range().contains(key)
        ? entry.getValue()
        : null;
  }

  void put(Region region, @Nullable Peer leader) {
    byStart.values().removeIf(cached -> cached.region().range().overlaps(region.range()));
    byStart.put(region.range().start(), new CachedRegion(region, leader));
  }

  void putAll(List<Region> regions) {
    regions.forEach(region -> put(region, null));
  }

  void invalidate(CachedRegion cached) {
    byStart.remove(cached.region().range().start());
  }
}
