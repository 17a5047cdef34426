package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of scanning one batch of a Region's write records.
///
/// @param records the number scanned
/// @param kept the number of those that stay
/// @param spans the ranges that were scanned completely, as they are after the deletions
/// @param next where to resume, or null if the Region is finished
record GcBatch(
    List<Mutation> deletions,
    int records,
    int kept,
    List<GarbageIndex.Scanned> spans,
    @Nullable GcCursor next) {
  static final int RECORDS_MAX = 4_096;
  static final int DELETIONS_MAX = 512;

  /// Scans `range`, a part of what remains at `position`, until its end or a batch limit.
  static GcBatch scan(GcCursor position, KeyRange range, GcSafePoints safePoints, int spanRecords) {
    try (var snapshot = position.view().snapshot()) {
      snapshot.prepareBulkScan();
      return new Scan(position, range, safePoints, spanRecords).run(snapshot);
    }
  }

  private static final class Scan {
    private final GcCursor position;
    private final KeyRange range;
    private final GcFilter filter;
    private final int spanRecords;
    private final List<GarbageIndex.Scanned> spans = new ArrayList<>();
    private int records;
    private int kept;
    private int keptBeforeSpan;

    Scan(GcCursor position, KeyRange range, GcSafePoints safePoints, int spanRecords) {
      this.position = position;
      this.range = range;
      this.filter = new GcFilter(safePoints, position.keyState());
      this.spanRecords = spanRecords;
    }

    GcBatch run(Reads reads) {
      try (var cursor = reads.cursor(ColumnFamily.WRITE, range)) {
        byte[] previous = null;
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          byte[] version = cursor.key();
          boolean endsBatch = isNearlyFull();
          if (previous != null && (endsBatch || kept - keptBeforeSpan >= spanRecords)) {
            var between = separator(previous, version);
            if (GarbageIndex.isBoundary(between)) {
              endSpan(between);
              if (endsBatch) {
                return result(position.from(between));
              }
            }
          }
          kept += filter.filter(version, cursor::value) ? 1 : 0;
          records++;
          if (records >= RECORDS_MAX || filter.deletions().size() >= DELETIONS_MAX) {
            return result(position.after(version, filter.keyState()));
          }
          previous = version;
        }
      }
      endSpan(range.end());
      return result(position.from(range.end()));
    }

    /// From here on the batch ends with the current key, so that it rarely ends inside one.
    private boolean isNearlyFull() {
      return records >= RECORDS_MAX * 7 / 8 || filter.deletions().size() >= DELETIONS_MAX * 3 / 4;
    }

    /// The shortest prefix of `higher` that is greater than `lower`.
    private static Key separator(byte[] lower, byte[] higher) {
      return Key.of(Arrays.copyOf(higher, Arrays.mismatch(lower, higher) + 1));
    }

    private void endSpan(Key end) {
      filter.finishKey();
      var start = spans.isEmpty() ? range.start() : spans.getLast().range().end();
      long dueTs = filter.takeDueTs();
      long newRecords = filter.takeNewRecords();
      long count = (long) kept - keptBeforeSpan;
      keptBeforeSpan = kept;
      if (!spans.isEmpty() && count < spanRecords / 2) {
        // Otherwise each insert into a full span would split off a tiny one.
        var last = spans.removeLast();
        start = last.range().start();
        dueTs = Timestamps.min(dueTs, last.dueTs());
        count += last.records();
        newRecords += last.newRecords();
      }
      spans.add(new GarbageIndex.Scanned(new KeyRange(start, end), dueTs, count, newRecords));
    }

    private GcBatch result(@Nullable GcCursor next) {
      return new GcBatch(filter.deletions(), records, kept, spans, next);
    }
  }
}
