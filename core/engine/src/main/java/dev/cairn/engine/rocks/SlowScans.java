package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// What cursors report: their steps, and the ranges in which they have wasted the most work on
/// deleted data. Thread-safe.
final class SlowScans {
  private static final int RANGES_MAX = 64;

  /// About a second of CPU. Every commit deletes locks and the resolved ts scans them all, so a low
  /// limit would keep flushing small memtables under any transactional load.
  static final long LOCK_WASTE_MIN = 40_000_000;

  private static final Comparator<Range> BY_WASTE = Comparator.comparingLong(Range::wasted);

  /// A range that has an end, with the key comparisons wasted in it.
  record Range(ColumnFamily family, KeyRange keys, long wasted) {
    boolean overlaps(Range other) {
      return family == other.family && keys.overlaps(other.keys);
    }

    Range join(Range other) {
      var start = Collections.min(List.of(keys.start(), other.keys.start()));
      var end = Collections.max(List.of(keys.end(), other.keys.end()));
      return new Range(family, new KeyRange(start, end), wasted + other.wasted);
    }
  }

  private final List<Range> ranges = new ArrayList<>();
  private final Map<ColumnFamily, LongAdder> steps = new ConcurrentHashMap<>();
  private long wasted;
  private volatile Runnable listener = () -> {};

  /// Calls `listener` on the reader's thread after each report. It must not block.
  void onReport(Runnable listener) {
    this.listener = listener;
  }

  /// The moves of all closed cursors since the engine was opened.
  LongAdder steps(ColumnFamily family) {
    return steps.computeIfAbsent(family, _ -> new LongAdder());
  }

  void add(Range report) {
    synchronized (this) {
      wasted += report.wasted();
    }
    request(report);
  }

  /// Asks for a compaction for another reason, as urgently as if cursors had wasted that much.
  void request(Range range) {
    record(range);
    listener.run();
  }

  private synchronized void record(Range report) {
    var joined = ranges.stream().filter(report::overlaps).reduce(report, Range::join);
    ranges.removeIf(report::overlaps);
    if (ranges.size() == RANGES_MAX) {
      ranges.remove(Collections.min(ranges, BY_WASTE));
    }
    ranges.add(joined);
  }

  /// Whether a further range is unlikely to displace another.
  synchronized boolean hasRoom() {
    return ranges.size() < RANGES_MAX / 2;
  }

  /// The range with the most waste among those worth a compaction, or null if there is none.
  synchronized @Nullable Range worst() {
    return ranges.stream()
        .filter(range -> range.family() != ColumnFamily.LOCK || range.wasted() >= LOCK_WASTE_MIN)
        .max(BY_WASTE)
        .orElse(null);
  }

  /// Drops the reports on locks: RocksDB by itself compacts a new file that is mostly tombstones.
  synchronized void onFlushed() {
    ranges.removeIf(range -> range.family() == ColumnFamily.LOCK);
  }

  /// Drops the reports that a compaction of `range` may have outdated.
  synchronized void forget(Range range) {
    ranges.removeIf(range::overlaps);
  }

  /// All comparisons reported since the engine was opened.
  synchronized long wasted() {
    return wasted;
  }
}
