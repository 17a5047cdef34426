package dev.cairn.coprocessor.plan;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;

/// Reports the error of the first row that fails, as evaluation row by row does. A whole batch
/// would report that of the innermost function that fails.
record EarliestFailure(Expression expression) implements Expression {
  @Override
  public SqlType type() {
    return expression.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    try {
      return expression.evaluate(batch, rows);
    } catch (SqlException e) {
      var single = new Rows();
      // If no earlier row fails, the error is that of the last.
      for (int i = 0; i < rows.size() - 1; i++) {
        single.clear();
        single.add(rows.get(i));
        expression.evaluate(batch, single);
      }
      throw e;
    }
  }
}
