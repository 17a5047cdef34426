package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.number.Reals;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.vector.Vectors;

/// Compares two values of one type.
public interface ValueOrder {
  int compare(Column left, int leftRow, Column right, int rightRow);

  /// The order of `ORDER BY`: NULL first, strings by their collation, and BIT, ENUM and SET values
  /// by their numbers.
  static ValueOrder of(SqlType type) {
    var values = ofValues(type);
    return (a, i, b, j) ->
        a.isNull(i) || b.isNull(j)
            ? Boolean.compare(b.isNull(j), a.isNull(i))
            : values.compare(a, i, b, j);
  }

  /// The same order for values that are not NULL.
  static ValueOrder ofValues(SqlType type) {
    return switch (type.evalType()) {
      case INT ->
          type.isUnsigned() || type.isHybrid()
              ? (a, i, b, j) -> Long.compareUnsigned(a.getLong(i), b.getLong(j))
              : (a, i, b, j) -> Long.compare(a.getLong(i), b.getLong(j));
      case DURATION -> (a, i, b, j) -> Long.compare(a.getLong(i), b.getLong(j));
      // Adding zero turns -0 into 0.
      case REAL -> (a, i, b, j) -> Reals.compare(a.getDouble(i), b.getDouble(j));
      case DECIMAL -> (a, i, b, j) -> a.getDecimal(i).compareTo(b.getDecimal(j));
      case DATETIME -> (a, i, b, j) -> a.getDateTime(i).compareTo(b.getDateTime(j));
      case JSON -> (a, i, b, j) -> Json.compare(a.getBytes(i), b.getBytes(j));
      case VECTOR -> (a, i, b, j) -> Vectors.compare(a.getBytes(i), b.getBytes(j));
      case STRING -> {
        var collation = Collation.of(type);
        yield (a, i, b, j) -> collation.compare(a.getBytes(i), b.getBytes(j));
      }
    };
  }
}
