package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.type.SqlType;

/// A compiled expression of one request. Not thread-safe.
public interface Expression {
  SqlType type();

  /// Computes `rows`, and only those, since another row might raise an error. The result has the
  /// same row numbers, must not be changed, and is valid until the next call.
  Column evaluate(Batch batch, Rows rows);

  /// Whether every row has the same value. If so, `evaluate` does not read its batch.
  default boolean isConstant() {
    return false;
  }
}
