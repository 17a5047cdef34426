package dev.cairn.client.internal;

import com.google.protobuf.ByteString;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Locations of Regions by the keys they hold; no two of them overlap. Thread-safe; readers never
/// wait.
final class RouteIndex {
  private final ConcurrentSkipListMap<ByteString, RegionRoute> byStart =
      new ConcurrentSkipListMap<>(ByteString.unsignedLexicographicalComparator());

  @Nullable RegionRoute find(ByteString key) {
    var entry = byStart.floorEntry(key);
    return entry != null && entry.getValue().contains(key) ? entry.getValue() : null;
  }

  /// Adds `location` in place of all that it overlaps: after a merge, a Region that is no more
  /// would otherwise hide the one that took it over.
  synchronized void keep(RegionRoute location) {
    var start = location.region().getStartKey();
    var before = byStart.lowerEntry(start);
    if (before != null && before.getValue().contains(start)) {
      byStart.remove(before.getKey());
    }
    var end = location.region().getEndKey();
    (end.isEmpty() ? byStart.tailMap(start) : byStart.subMap(start, end)).clear();
    byStart.put(start, location);
  }

  /// Whether `location` was there.
  synchronized boolean remove(RegionRoute location) {
    return byStart.remove(location.region().getStartKey(), location);
  }
}
