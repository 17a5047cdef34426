package dev.cairn.client.routing;

import dev.cairn.base.bytes.Key;
import java.util.concurrent.ConcurrentSkipListMap;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Non-overlapping Region locations, ordered by start key. Thread-safe; readers never block.

final class RegionCache {
  private final ConcurrentSkipListMap<Key, RegionLocation> byStart = new ConcurrentSkipListMap<>();

  @Nullable RegionLocation find(Key stored) {
    var entry = byStart.floorEntry(stored);
    return entry != null && entry.getValue().range().contains(stored) ? entry.getValue() : null;
  }

  /// Adds `location` and removes all that it overlaps. Otherwise a merged source Region would hide
  /// the target.
  synchronized void put(RegionLocation location) {
    var start = location.range().start();
    var before = byStart.lowerEntry(start);
    if (before != null && before.getValue().range().contains(start)) {
      byStart.remove(before.getKey());
    }
    var end = location.range().end();
    (end.isEmpty() ? byStart.tailMap(start, false) : byStart.subMap(start, false, end, false))
        .clear();
    byStart.put(start, location);
  }

  /// Removes `location`, unless it has been replaced.
  synchronized void remove(RegionLocation location) {
    byStart.remove(location.range().start(), location);
  }

  /// Sets the leader, unless `location` has been replaced. Store id 0 means unknown.
  synchronized void updateLeader(RegionLocation location, Peer leader) {
    byStart.replace(location.range().start(), location, location.withLeader(leader));
  }
}
