package dev.cairn.client.routing;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.BriefLock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Non-overlapping Region locations, ordered by start key. Thread-safe; readers never block.

final class RegionCache {
  private final BriefLock lock = new BriefLock();
  private final ConcurrentSkipListMap<Key, RegionLocation> byStart = new ConcurrentSkipListMap<>();

  private final Map<Long, Key> startById = new ConcurrentHashMap<>();

  @Nullable RegionLocation findById(long region) {
    var start = startById.get(region);
    var found = start == null ? null : byStart.get(start);
    return found != null && found.region().getId() == region ? found : null;
  }

  @Nullable RegionLocation find(Key stored) {
    var entry = byStart.floorEntry(stored);
    return entry != null && entry.getValue().range().contains(stored) ? entry.getValue() : null;
  }

  boolean hasEnd(Key stored) {
    var before = byStart.lowerEntry(stored);
    return before != null && before.getValue().range().end().equals(stored);
  }

  /// Adds `location` and removes all that it overlaps. Otherwise a merged source Region would hide
  /// the target.
  void put(RegionLocation location) {
    lock.run(() -> {
      var start = location.range().start();
      var before = byStart.lowerEntry(start);
      if (before != null && before.getValue().range().contains(start)) {
        remove(before.getValue());
      }
      var end = location.range().end();
      var overlapped =
          end.isEmpty() ? byStart.tailMap(start, false) : byStart.subMap(start, false, end, false);
      overlapped.values().forEach(this::remove);
      var replaced = byStart.put(start, location);
      if (replaced != null && replaced.region().getId() != location.region().getId()) {
        startById.remove(replaced.region().getId(), start);
      }
      startById.put(location.region().getId(), start);
    });
  }

  /// Removes `location`, unless it has been replaced.
  void remove(RegionLocation location) {
    lock.run(() -> {
      if (byStart.remove(location.range().start(), location)) {
        startById.remove(location.region().getId(), location.range().start());
      }
    });
  }

  /// Sets the leader, unless `location` has been replaced. Store id 0 means unknown.
  void updateLeader(RegionLocation location, Peer leader) {
    lock.run(
        () -> byStart.replace(location.range().start(), location, location.withLeader(leader)));
  }
}
