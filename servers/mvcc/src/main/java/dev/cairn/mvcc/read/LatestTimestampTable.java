package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;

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
/// It represents timestamps within four years either side of its creation. Thread-safe: the writers
/// of a row are serialized, and readers need no lock because `evicted` is raised before an entry is
/// replaced.
final class LatestTimestampTable {
  private static final int ROW_WORDS = 8;
  private static final int ROW_BYTES = 64;
  private static final int ROWS_MIN = 16;
  private static final int ROWS_MAX = 1 << 24;
  private static final int TIME_BITS = 56;
  private static final long TIME_MASK = (1L << TIME_BITS) - 1;

  /// 2 to the 64th, divided by the golden ratio (Knuth, The Art of Computer Programming, 6.4).
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private static final int LOCKS = 64;

  private final Object[] locks = Stream.generate(Object::new).limit(LOCKS).toArray();
  private final AtomicLongArray words;
  private final AtomicInteger entries = new AtomicInteger();
  private final AtomicLong highestTime = new AtomicLong();
  private final int rows;
  private final long baseTs;

  /// Uses at most `bytesMax`, with a minimum of 1 KiB.
  ///
  /// @param now an approximate current PD timestamp
  LatestTimestampTable(long bytesMax, long now) {
    this.rows = Math.clamp(bytesMax / ROW_BYTES, ROWS_MIN, ROWS_MAX);
    this.words = new AtomicLongArray(rows * ROW_WORDS);
    this.baseTs = Timestamps.isAfter(now, TIME_MASK / 2) ? now - TIME_MASK / 2 : 0;
  }

  /// Records `timestamp` for the key.
  void add(Key key, long timestamp) {
    long hash = hash(key);
    int row = row(hash);
    long time = toOffset(timestamp);
    if (time > highestTime.get()) {
      highestTime.accumulateAndGet(time, Math::max);
    }
    synchronized (locks[row / ROW_WORDS % LOCKS]) {
      add(row, hash, time);
    }
  }

  private void add(int row, long hash, long time) {
    int oldest = row + 1;
    for (int slot = row + 1; slot < row + ROW_WORDS; slot++) {
      long entry = words.get(slot);
      if (entry == 0 || matches(entry, hash)) {
        words.setRelease(slot, Math.max(entry & TIME_MASK, time) | tag(hash));
        if (entry == 0) {
          entries.incrementAndGet();
        }
        return;
      }
      if ((entry & TIME_MASK) < (words.get(oldest) & TIME_MASK)) {
        oldest = slot;
      }
    }
    long evicted = Math.min(words.get(oldest) & TIME_MASK, time);
    words.setRelease(row, Math.max(words.get(row), evicted));
    if (time > evicted) {
      words.setRelease(oldest, time | tag(hash));
    }
  }

  /// Up to here, about one key in a hundred is evicted.
  boolean isHalfFull() {
    return entries.get() >= rows * (ROW_WORDS - 1) / 2;
  }

  long bytes() {
    return (long) rows * ROW_BYTES;
  }

  /// An upper bound on the key's latest timestamp; 0 if it has none.
  long upperBound(Key key) {
    long hash = hash(key);
    int row = row(hash);
    long latest = 0;
    for (int slot = row + 1; slot < row + ROW_WORDS; slot++) {
      long entry = words.get(slot);
      if (matches(entry, hash)) {
        latest = entry & TIME_MASK;
        break;
      }
    }
    return toTimestamp(Math.max(latest, words.get(row)));
  }

  /// An upper bound for all keys. Unlike that of one key, it costs no CPU cache miss.
  long upperBound() {
    return toTimestamp(highestTime.get());
  }

  private long toTimestamp(long time) {
    return time == 0 ? 0 : time == TIME_MASK ? Timestamps.MAX : baseTs + time;
  }

  private static long hash(Key key) {
    return key.hashCode() * GOLDEN;
  }

  private int row(long hash) {
    return (int) (((hash >>> Integer.SIZE) * rows) >>> Integer.SIZE) * ROW_WORDS;
  }

  /// Uses hash bits that do not select the row.
  private static long tag(long hash) {
    return (hash << (TIME_BITS - 24)) & ~TIME_MASK;
  }

  private static boolean matches(long entry, long hash) {
    return entry != 0 && (entry & ~TIME_MASK) == tag(hash);
  }

  /// Converts to an offset that never reads back lower; out-of-range values saturate.
  private long toOffset(long timestamp) {
    if (!Timestamps.isAfter(timestamp, baseTs)) {
      return 1;
    }
    long time = timestamp - baseTs;
    return Timestamps.isAfter(time, TIME_MASK) ? TIME_MASK : time;
  }
}
