package dev.cairn.backup.full;

import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The keys that the segments of a backup cover so far. Thread-safe.
public final class Coverage {
  /// By start key. Adjacent ranges are joined.
  private final TreeMap<Key, KeyRange> ranges = new TreeMap<>();

  /// Adds a segment, unless it overlaps an earlier one. That happens when a Region moves between
  /// two stores during a request. It cannot be trimmed, since its files would hold keys outside it.
  public synchronized boolean add(Segment segment) {
    var range = segment.range();
    var before = ranges.floorEntry(range.start());
    var after = ranges.higherEntry(range.start());
    if (!range.contains(range.start())
        || (before != null && before.getValue().overlaps(range))
        || (after != null && after.getValue().overlaps(range))) {
      return false;
    }
    var start =
        before != null && before.getValue().end().equals(range.start())
            ? before.getKey()
            : range.start();
    var end = range.end();
    if (after != null && after.getKey().equals(end)) {
      ranges.remove(end);
      end = after.getValue().end();
    }
    ranges.put(start, new KeyRange(start, end));
    return true;
  }

  synchronized boolean contains(Key key) {
    var before = ranges.floorEntry(key);
    return before != null && before.getValue().contains(key);
  }

  /// The ranges that no segment covers, in key order.
  public synchronized List<KeyRange> gaps() {
    var gaps = new ArrayList<KeyRange>();
    var next = Key.EMPTY;
    for (var range : ranges.values()) {
      if (!range.start().equals(next)) {
        gaps.add(new KeyRange(next, range.start()));
      }
      next = range.end();
    }
    if (ranges.isEmpty() || !next.isEmpty()) {
      gaps.add(new KeyRange(next, Key.EMPTY));
    }
    return gaps;
  }
}
