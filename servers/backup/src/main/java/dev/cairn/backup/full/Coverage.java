package dev.cairn.backup.full;

import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The disjoint segments of a backup so far. Thread-safe.
public final class Coverage {
  private final TreeMap<Key, Segment> segments = new TreeMap<>();

  /// Adds a segment, unless it overlaps an earlier one. That happens when a Region moves between
  /// two stores during a request. It cannot be trimmed, since its files would hold keys outside it.
  public synchronized boolean add(Segment segment) {
    var range = segment.range();
    var before = segments.floorEntry(range.start());
    var after = segments.higherEntry(range.start());
    if (!range.contains(range.start())
        || (before != null && before.getValue().range().overlaps(range))
        || (after != null && after.getValue().range().overlaps(range))) {
      return false;
    }
    segments.put(range.start(), segment);
    return true;
  }

  /// The segments in key order.
  public synchronized List<Segment> segments() {
    return List.copyOf(segments.values());
  }

  /// The ranges that no segment covers, in key order.
  public synchronized List<KeyRange> gaps() {
    var gaps = new ArrayList<KeyRange>();
    var next = Key.EMPTY;
    for (var segment : segments.values()) {
      if (!segment.range().start().equals(next)) {
        gaps.add(new KeyRange(next, segment.range().start()));
      }
      next = segment.range().end();
    }
    if (segments.isEmpty() || !next.isEmpty()) {
      gaps.add(new KeyRange(next, Key.EMPTY));
    }
    return gaps;
  }
}
