package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.number.Reals;
import dev.cairn.coprocessor.vector.Vectors;

/// Compares two operands in one row. Neither is NULL.
interface OperandOrder {
  int compare(Column left, Column right, int row);

  /// The order of the first argument of `call` and the one at `index`. Strings follow the collation
  /// of the call's result type.
  static OperandOrder of(Call call, int index) {
    return switch (call.argumentType(0).evalType()) {
      case INT ->
          ofIntegers(call.argumentType(0).isUnsigned(), call.argumentType(index).isUnsigned());
      case DURATION -> ofIntegers(false, false);
      // Adding zero makes the two zeros equal.
      case REAL -> (a, b, row) -> Reals.compare(a.getDouble(row), b.getDouble(row));
      case DECIMAL -> (a, b, row) -> a.getDecimal(row).compareTo(b.getDecimal(row));
      case STRING -> {
        var collation = Collation.of(call.type());
        yield (a, b, row) -> collation.compare(a.getBytes(row), b.getBytes(row));
      }
      case DATETIME -> (a, b, row) -> a.getDateTime(row).compareTo(b.getDateTime(row));
      case JSON -> (a, b, row) -> Json.compare(a.getBytes(row), b.getBytes(row));
      case VECTOR -> (a, b, row) -> Vectors.compare(a.getBytes(row), b.getBytes(row));
    };
  }

  private static OperandOrder ofIntegers(boolean leftUnsigned, boolean rightUnsigned) {
    if (leftUnsigned == rightUnsigned) {
      return leftUnsigned
          ? (a, b, row) -> Long.compareUnsigned(a.getLong(row), b.getLong(row))
          : (a, b, row) -> Long.compare(a.getLong(row), b.getLong(row));
    }
    // If a first bit is set, the unsigned operand is too large or the signed one is negative.
    int unsignedIsGreater = leftUnsigned ? 1 : -1;
    return (a, b, row) ->
        (a.getLong(row) | b.getLong(row)) < 0
            ? unsignedIsGreater
            : Long.compare(a.getLong(row), b.getLong(row));
  }
}
