package dev.cairn.store.region;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Region;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Cursors over a Region's data, one per column family, opened together. They still see data that
/// is deleted later by any means. A snapshot whose cursors are opened later does not guarantee
/// that, as files may be dropped in between.
///
/// Not thread-safe.
public final class RegionCursors implements AutoCloseable {
  /// The column families that hold data.
  public static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private final Map<ColumnFamily, Cursor> cursors = new EnumMap<>(ColumnFamily.class);

  /// Opens the cursors.
  public RegionCursors(Reads reads, Region region) {
    var range = DataKeys.encode(region.range());
    for (var family : FAMILIES) {
      cursors.put(family, reads.cursor(family, range));
    }
  }

  /// The cursor of one of [#FAMILIES], initially unpositioned.
  public Cursor of(ColumnFamily family) {
    return Invariant.present(cursors.get(family), "cursor of a data column family");
  }

  @Override
  public void close() {
    cursors.values().forEach(Cursor::close);
  }
}
