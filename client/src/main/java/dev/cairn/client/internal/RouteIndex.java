package dev.cairn.client.internal;

import com.google.protobuf.ByteString;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Non-overlapping Region routes, ordered by start key. Thread-safe; readers never block.
final class RouteIndex {
  private final ConcurrentSkipListMap<ByteString, RegionRoute> byStart =
      new ConcurrentSkipListMap<>(ByteString.unsignedLexicographicalComparator());

  @Nullable RegionRoute find(ByteString key) {
    var entry = byStart.floorEntry(key);
    return entry != null && entry.getValue().contains(key) ? entry.getValue() : null;
  }

  /// Adds `route` and removes all routes that it overlaps. Otherwise a merged source Region would
  /// hide the target.
  synchronized void put(RegionRoute route) {
    var start = route.region().getStartKey();
    var before = byStart.lowerEntry(start);
    if (before != null && before.getValue().contains(start)) {
      byStart.remove(before.getKey());
    }
    var end = route.region().getEndKey();
    (end.isEmpty() ? byStart.tailMap(start) : byStart.subMap(start, end)).clear();
    byStart.put(start, route);
  }

  /// Returns whether `route` was present.
  synchronized boolean remove(RegionRoute route) {
    return byStart.remove(route.region().getStartKey(), route);
  }
}
