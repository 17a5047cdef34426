package dev.cairn.mvcc.gc;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of scanning one batch of a Region's write records.
///
/// @param records the number scanned
/// @param next where to resume, or null if the Region is finished
record GcBatch(List<Mutation> deletions, int records, @Nullable GcCursor next) {
  static final int RECORDS_MAX = 4_096;
  static final int DELETIONS_MAX = 512;

  /// Scans until the end of the Region or a batch limit.
  static GcBatch scan(GcCursor position, GcSafePoints safePoints) {
    var filter = new GcFilter(safePoints, position.keyState());
    int records = 0;
    try (var cursor = position.view().reads().cursor(ColumnFamily.WRITE, position.remaining())) {
      boolean more = cursor.seekToFirst();
      while (more) {
        byte[] version = cursor.key();
        filter.filter(version, cursor::value);
        records++;
        if (records >= RECORDS_MAX || filter.deletions().size() >= DELETIONS_MAX) {
          var next = position.after(version, filter.keyState());
          return new GcBatch(filter.deletions(), records, next);
        }
        more = cursor.next();
      }
    }
    filter.finishKey();
    return new GcBatch(filter.deletions(), records, null);
  }
}
