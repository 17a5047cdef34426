package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.Timestamps;
import java.util.concurrent.atomic.AtomicLongArray;

/// A fixed-size table of the latest timestamp of each key. When full it evicts the oldest entries,
/// and returns an upper bound for their keys.
///
/// A key hashes to a row of eight words, one CPU cache line:
///
/// ```
/// row     := evicted entry{7}
/// evicted := the highest timestamp evicted from this row
/// entry   := hash(8) timestamp(56)    0 is free; keys with equal hashes share one
/// ```
///
/// It represents timestamps within four years either side of its creation. Thread-safe: writers are
/// serialized, and readers need no lock because `evicted` is raised before an entry is replaced.
final class LatestTimestamps {
  private static final int ROW = 8;
  private static final int ROW_BYTES = 64;
  private static final int ROWS_MIN = 16;
  private static final int ROWS_MAX = 1 << 24;
  private static final int TIME_BITS = 56;
  private static final long TIME = (1L << TIME_BITS) - 1;

  /// 2 to the 64th, divided by the golden ratio (Knuth, The Art of Computer Programming, 6.4).
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private final AtomicLongArray words;
  private final int rows;
  private final long begin;

  /// Uses at most `bytesMax`, with a minimum of 1 KiB.
  ///
  /// @param now an approximate current PD timestamp
  LatestTimestamps(long bytesMax, long now) {
    this.rows = Math.clamp(bytesMax / ROW_BYTES, ROWS_MIN, ROWS_MAX);
    this.words = new AtomicLongArray(rows * ROW);
    this.begin = Timestamps.isAfter(now, TIME / 2) ? now - TIME / 2 : 0;
  }

  /// Records `timestamp` for the key.
  synchronized void add(Key key, long timestamp) {
    long hash = hash(key);
    int row = row(hash);
    long time = time(timestamp);
    int oldest = row + 1;
    for (int place = row + 1; place < row + ROW; place++) {
      long entry = words.get(place);
      if (entry == 0 || isOf(entry, hash)) {
        words.setRelease(place, Math.max(entry & TIME, time) | tag(hash));
        return;
      }
      if ((entry & TIME) < (words.get(oldest) & TIME)) {
        oldest = place;
      }
    }
    long givenUp = Math.min(words.get(oldest) & TIME, time);
    words.setRelease(row, Math.max(words.get(row), givenUp));
    if (time > givenUp) {
      words.setRelease(oldest, time | tag(hash));
    }
  }

  /// An upper bound on the key's latest timestamp; 0 if it has none.
  long of(Key key) {
    long hash = hash(key);
    int row = row(hash);
    long latest = 0;
    for (int place = row + 1; place < row + ROW; place++) {
      long entry = words.get(place);
      if (isOf(entry, hash)) {
        latest = entry & TIME;
        break;
      }
    }
    latest = Math.max(latest, words.get(row));
    return latest == 0 ? 0 : latest == TIME ? Timestamps.MAX : begin + latest;
  }

  private static long hash(Key key) {
    return key.hashCode() * GOLDEN;
  }

  private int row(long hash) {
    return (int) (((hash >>> Integer.SIZE) * rows) >>> Integer.SIZE) * ROW;
  }

  /// Uses hash bits that do not select the row.
  private static long tag(long hash) {
    return (hash << (TIME_BITS - 24)) & ~TIME;
  }

  private static boolean isOf(long entry, long hash) {
    return entry != 0 && (entry & ~TIME) == tag(hash);
  }

  /// Converts to an offset that never reads back lower; out-of-range values saturate.
  private long time(long timestamp) {
    if (!Timestamps.isAfter(timestamp, begin)) {
      return 1;
    }
    long time = timestamp - begin;
    return Timestamps.isAfter(time, TIME) ? TIME : time;
  }
}
