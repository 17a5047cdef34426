package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import java.util.ArrayList;
import java.util.List;

/// Decides when the memtables hold so many range deletions that they must be flushed. Thread-safe.
///
/// After each range deletion, the next read of any key makes RocksDB cut all range deletions of the
/// memtable into disjoint fragments again. That takes time and memory for each deletion and for
/// each pair that overlaps. A flush ends this: it keeps one deletion per fragment and snapshot.
///
/// RocksDB's `memtable_max_range_deletions` counts only deletions. A limit low enough for
/// overlapping ones would flush six times as often as needed for disjoint ones.
final class RangeDeletionBudget {
  /// In overlapping pairs: 1,024 disjoint deletions, or 166 that all overlap.
  private static final int COST_MAX = 16_384;

  private static final int DELETION_COST = 16;
  private static final int KEY_BYTES_PER_COST = 128;

  /// A deletion of a range that has an end.
  record Deletion(ColumnFamily family, KeyRange range) {}

  /// Since the last requested flush. RocksDB's own flushes only make the budget too cautious.
  private final List<Deletion> written = new ArrayList<>();

  private long cost;

  /// Records written deletions. Returns true if the caller must now start a flush.
  synchronized boolean spend(List<Deletion> deletions) {
    for (var deletion : deletions) {
      cost += costOf(deletion);
      if (cost >= COST_MAX) {
        reset();
        return true;
      }
      written.add(deletion);
    }
    return false;
  }

  /// Forgets the deletions, because a flush is about to start.
  synchronized void reset() {
    written.clear();
    cost = 0;
  }

  private int costOf(Deletion deletion) {
    var range = deletion.range();
    // This limits the memory of `written`. The key that stands for no end is shared.
    int endBytes = range.end().length() > Engine.KEY_BYTES_MAX ? 0 : range.end().length();
    int sum = DELETION_COST + (range.start().length() + endBytes) / KEY_BYTES_PER_COST;
    for (var earlier : written) {
      if (earlier.family() == deletion.family() && earlier.range().overlaps(range)) {
        sum++;
      }
    }
    return sum;
  }
}
