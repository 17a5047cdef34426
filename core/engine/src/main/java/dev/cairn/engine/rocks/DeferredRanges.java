package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The union of the ranges that a batch deletes in one column family and has not yet passed to
/// RocksDB, as disjoint ranges. All ranges have an end. Not thread-safe.
final class DeferredRanges {
  private final TreeMap<Key, KeyRange> byStart = new TreeMap<>();

  /// Adds a range, joining it with those that it overlaps or touches.
  void add(KeyRange range) {
    Key start = range.start();
    Key end = range.end();
    for (var last = byStart.floorEntry(end);
        last != null && last.getValue().end().compareTo(start) >= 0;
        last = byStart.floorEntry(end)) {
      var joined = last.getValue();
      byStart.remove(joined.start());
      start = joined.start().compareTo(start) < 0 ? joined.start() : start;
      end = joined.end().compareTo(end) > 0 ? joined.end() : end;
    }
    byStart.put(start, new KeyRange(start, end));
  }

  /// Removes and returns the range that contains `key`, if any.
  @Nullable KeyRange removeAround(Key key) {
    var floor = byStart.floorEntry(key);
    return floor != null && floor.getValue().contains(key) ? byStart.remove(floor.getKey()) : null;
  }

  /// All ranges, in ascending order.
  List<KeyRange> all() {
    return new ArrayList<>(byStart.values());
  }
}
