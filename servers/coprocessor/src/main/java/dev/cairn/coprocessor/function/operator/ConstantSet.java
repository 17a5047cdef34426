package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.decimal.DecimalCodec;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/// The constants of an IN list, in a hash table.
final class ConstantSet {
  private final SqlType type;
  private final Collation collation;
  private final MemoryBudget memory;
  private final Set<Long> numbers = new HashSet<>();

  /// Strings rather than buffers, because a hash table stays fast when comparable keys collide.
  private final Set<String> keys = new HashSet<>();

  /// @param type the type of the values that are looked up
  ConstantSet(SqlType type, Collation collation, MemoryBudget memory) {
    this.memory = memory;
    this.type = type;
    this.collation = collation;
  }

  /// Whether equal values of this type have equal keys.
  static boolean supports(EvalType type) {
    return type != EvalType.JSON && type != EvalType.VECTOR;
  }

  /// @param constant not NULL
  void add(Constant constant) {
    var value = constant.value();
    if (hasByteKeys()) {
      var key = key(value, 0);
      memory.reserve(key.length());
      keys.add(key);
    } else if (!isOutOfRange(constant)) {
      numbers.add(number(value, 0));
    }
  }

  boolean contains(Column column, int row) {
    return hasByteKeys() ? keys.contains(key(column, row)) : numbers.contains(number(column, row));
  }

  private boolean isOutOfRange(Constant constant) {
    return type.evalType() == EvalType.INT
        && constant.type().isUnsigned() != type.isUnsigned()
        && constant.value().getLong(0) < 0;
  }

  private boolean hasByteKeys() {
    return type.evalType() == EvalType.STRING || type.evalType() == EvalType.DECIMAL;
  }

  private String key(Column column, int row) {
    var bytes =
        column.type() == EvalType.STRING
            ? collation.sortKey(column.getBytes(row), memory)
            : DecimalCodec.hashKey(column.getDecimal(row));
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static long number(Column column, int row) {
    return switch (column.type()) {
      // Adding zero makes the two zeros equal.
      case REAL -> Double.doubleToLongBits(column.getDouble(row) + 0.0);
      case DATETIME -> column.getDateTime(row).toPacked();
      default -> column.getLong(row);
    };
  }
}
