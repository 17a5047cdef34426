package dev.cairn.mvcc.gc;

import static dev.cairn.mvcc.gc.GarbageIndex.NEVER;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keys that were written in rarely written spans of a [GarbageIndex], so that GC reads only
/// their versions. Each has a span of its own. Guarded by the index.
final class ChangedKeys {
  /// The memory of an entry besides the two bounds of its range.
  private static final int ENTRY_BYTES = 200;

  private final long bytesMax;
  private final TreeMap<Key, GarbageSpan> keys = new TreeMap<>();
  private long bytes;

  ChangedKeys(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Returns false if there is no room, or if `version` is not that of a transactional key.
  boolean tryAdd(byte[] version) {
    var key = StoredKeys.key(version);
    if (bytes + size(key) > bytesMax || !MemComparable.isEncoded(key.bytes())) {
      return false;
    }
    var span = keys.get(key);
    if (span == null) {
      span = new GarbageSpan(GcCursor.versionsOf(key), 0, 0, NEVER, NEVER);
      keys.put(key, span);
      bytes += size(key);
    }
    span.writes++;
    span.onWrite(StoredKeys.timestamp(version));
    return true;
  }

  /// Returns the versions of the first key in `within` that is due, or null.
  @Nullable KeyRange beginScan(KeyRange within, GcSafePoints safePoints) {
    for (var span : in(within).values()) {
      if (within.contains(span.range) && span.isDue(safePoints)) {
        span.beginScan();
        return span.range;
      }
    }
    return null;
  }

  /// Returns false if the result is not that of one of these keys.
  boolean finishScan(GarbageIndex.Scanned result, GarbageSpan around) {
    var key = result.range().start();
    var span = keys.get(key);
    if (span == null || !span.range.equals(result.range())) {
      return false;
    }
    span.dueTs = result.dueTs();
    around.writes = Math.max(0, around.writes - span.writes + result.newRecords());
    span.writes = result.newRecords();
    if (span.lowestTs() == NEVER) {
      keys.remove(key);
      bytes -= size(key);
    }
    return true;
  }

  long lowestTsIn(KeyRange range) {
    long lowest = NEVER;
    for (var span : in(range).values()) {
      lowest = Timestamps.min(lowest, span.lowestTs());
    }
    return lowest;
  }

  /// Forgets the keys in `span`, which then stands for them.
  void moveTo(GarbageSpan span) {
    if (!keys.isEmpty()) {
      span.onWrite(lowestTsIn(span.range));
      var moved = in(span.range);
      moved.keySet().forEach(key -> bytes -= size(key));
      moved.clear();
    }
  }

  private SortedMap<Key, GarbageSpan> in(KeyRange range) {
    return range.end().isEmpty()
        ? keys.tailMap(range.start())
        : keys.subMap(range.start(), range.end());
  }

  private static long size(Key key) {
    return ENTRY_BYTES + 2L * key.length();
  }
}
