package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.type.SqlType;

/// What must be added to a column's datum in a key to get the value. A key holds the sort key of a
/// string, which can lack more than trailing spaces.
enum Restoration {
  NOTHING,
  TRAILING_SPACES,
  WHOLE_VALUE;

  static Restoration of(SqlType type) {
    if (!Collation.needsRestoredData(type)) {
      return NOTHING;
    }
    return Collation.isPaddedBin(type) ? TRAILING_SPACES : WHOLE_VALUE;
  }
}
