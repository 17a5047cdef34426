package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfContext;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;

/// Measures the work that one cursor wastes on deleted data, and where. Not thread-safe.
///
/// The unit is the key comparison, which RocksDB counts per thread anyway. Its counters of skipped
/// tombstones miss range deletions and the keys under them.
final class ScanMeter {
  /// A cursor that wasted less is not reported. About a thousand deleted keys.
  private static final long REPORTED_MIN = 4_096;

  /// A kind of cursor move, with the comparisons that it may need without any deleted data.
  enum Move {
    SEEK(2_048, true),
    SEEK_BACK(2_048, false),
    NEXT(64, true),
    // A memtable has no backward links, so each step is a search.
    PREVIOUS(256, false);

    private final int allowance;
    private final boolean forward;

    Move(int allowance, boolean forward) {
      this.allowance = allowance;
      this.forward = forward;
    }
  }

  private final RocksDB db;
  private final ColumnFamily family;
  private final KeyRange bounds;
  private final SlowScans reports;

  /// Points into the memory of `thread`, so only that thread may use it.
  private @Nullable PerfContext counters;

  private @Nullable Thread thread;
  private long before;
  private long wasted;
  private long steps;
  private byte[] position = {};
  private byte @Nullable [] lowest;
  private byte[] highest = {};

  ScanMeter(RocksDB db, ColumnFamily family, KeyRange bounds, SlowScans reports) {
    this.db = db;
    this.family = family;
    this.bounds = bounds;
    this.reports = reports;
  }

  /// Notes a key at or before which the next move starts, in its direction.
  void at(byte[] key) {
    position = key;
  }

  void atStart() {
    position = bounds.start().bytes();
  }

  void atEnd() {
    position = RangeBounds.endOf(bounds);
  }

  void beforeMove() {
    var current = Thread.currentThread();
    if (!current.equals(thread)) {
      thread = current;
      // A virtual thread may change its carrier between any two calls.
      counters = current.isVirtual() ? null : db.getPerfContext();
    }
    before = comparisons();
  }

  void afterMoves(Move move, int count, RocksIterator iterator, boolean valid) {
    steps += count;
    long excess = comparisons() - before - (long) count * move.allowance;
    if (excess > 0) {
      wasted += excess;
      include(position);
      if (valid) {
        include(iterator.key());
      } else {
        include(move.forward ? RangeBounds.endOf(bounds) : bounds.start().bytes());
      }
    }
  }

  private long comparisons() {
    return counters == null ? 0 : counters.getUserKeyComparisonCount();
  }

  private void include(byte[] key) {
    if (lowest == null || Arrays.compareUnsigned(key, lowest) < 0) {
      lowest = key.clone();
    }
    if (Arrays.compareUnsigned(key, highest) > 0) {
      highest = key.clone();
    }
  }

  /// Reports the cursor's steps, and its range if it was slow.
  void finish() {
    reports.steps(family).add(steps);
    if (wasted >= REPORTED_MIN && lowest != null) {
      var range = new KeyRange(Key.of(lowest), Key.of(highest).next());
      reports.add(new SlowScans.Range(family, range, wasted));
    }
  }
}
