package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import kvproto.tipb.ColumnInfo;

/// The ids of the columns that TiDB reads but does not store in a row.
final class SpecialColumns {
  static final long ROW_ID = -1;
  static final long PHYSICAL_TABLE_ID = -3;
  static final long COMMIT_TS = -5;

  private SpecialColumns() {}

  static boolean isIntegerHandle(ColumnInfo column) {
    return column.getPkHandle() || column.getColumnId() == ROW_ID;
  }

  /// Refuses a plan that declares a handle or an id as anything but an integer.
  static void requireInteger(ColumnInfo column) {
    if (SqlType.of(column).evalType() != EvalType.INT) {
      throw RequestException.malformed("column " + column.getColumnId() + " must be an integer");
    }
  }
}
