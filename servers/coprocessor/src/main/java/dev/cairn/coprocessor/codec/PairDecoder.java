package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;

/// Reads the columns of rows or of index entries. Not thread-safe.
public interface PairDecoder {
  List<SqlType> types();

  /// Whether any column needs more than the key.
  boolean needsValues();

  /// Whether any column is the commit timestamp.
  default boolean needsCommitTs() {
    return false;
  }

  /// Decodes the column at `offset` of the pair `row` into the same row of `column`.
  void decode(Pairs pairs, int row, int offset, Column column);

  /// Drops what was kept of the pairs decoded so far. Must be called when the pairs change.
  default void reset() {}
}
