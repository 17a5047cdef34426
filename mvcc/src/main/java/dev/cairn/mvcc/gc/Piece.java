package dev.cairn.mvcc.gc;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of scanning one batch of a Region's write records.
///
/// @param records the number scanned
/// @param rest where to resume, or null if the Region is finished
record Piece(List<Mutation> deletions, int records, @Nullable Place rest) {
  static final int RECORDS_MAX = 4_096;
  static final int DELETIONS_MAX = 512;

  /// Scans until the end of the Region or a batch limit.
  static Piece of(Place place, GcSafePoints safePoints) {
    var garbage = new Garbage(safePoints, place.unfinished());
    int records = 0;
    try (var cursor = place.view().reads().cursor(ColumnFamily.WRITE, place.left())) {
      boolean more = cursor.seekToFirst();
      while (more) {
        byte[] version = cursor.key();
        garbage.look(version, cursor::value);
        records++;
        if (records >= RECORDS_MAX || garbage.deletions().size() >= DELETIONS_MAX) {
          var rest = place.behind(version, garbage.unfinished());
          return new Piece(garbage.deletions(), records, rest);
        }
        more = cursor.next();
      }
    }
    garbage.finishKey();
    return new Piece(garbage.deletions(), records, null);
  }
}
