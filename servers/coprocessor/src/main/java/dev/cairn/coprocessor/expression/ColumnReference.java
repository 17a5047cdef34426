package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.type.SqlType;

/// A column of the batch.
public record ColumnReference(int offset, SqlType type) implements Expression {
  @Override
  public Column evaluate(Batch batch, Rows rows) {
    return batch.column(offset, rows);
  }
}
