package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;

/// What must be added to a column's datum in a key to get the value. A key holds the sort key of a
/// string, which can lack more than trailing spaces.
enum Restoration {
  NOTHING,
  TRAILING_SPACES,
  WHOLE_VALUE;

  private static final int UTF8MB4_BIN = -46;
  private static final int LATIN1_BIN = -47;
  private static final int ASCII_BIN = -65;
  private static final int UTF8_BIN = -83;
  private static final int UTF8MB4_0900_BIN = -309;

  static Restoration of(SqlType type) {
    if (type.evalType() != EvalType.STRING || type.collation() >= 0) {
      return NOTHING;
    }
    boolean isVarchar = type.code() == TypeCode.VARCHAR || type.code() == TypeCode.VAR_STRING;
    return switch (type.collation()) {
      case SqlType.BINARY_COLLATION, UTF8MB4_0900_BIN -> NOTHING;
      case UTF8MB4_BIN, LATIN1_BIN, ASCII_BIN, UTF8_BIN -> isVarchar ? TRAILING_SPACES : NOTHING;
      default -> WHOLE_VALUE;
    };
  }
}
