package dev.cairn.coprocessor.plan;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;
import java.util.function.Supplier;

/// An aggregate's argument or a group key. If it fails for several rows of a batch, it reports the
/// error of the first one, as unistore does.
///
/// @param rowByRow compiles the same expression as TiDB evaluates it without its vectorized code
record AggregateArgument(Expression vectorized, Supplier<Expression> rowByRow, EvalContext context)
    implements Expression {
  @Override
  public SqlType type() {
    return vectorized.type();
  }

  @Override
  public boolean isConstant() {
    return vectorized.isConstant();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    try {
      return vectorized.evaluate(batch, rows);
    } catch (SqlException e) {
      context.repeat(() -> throwFirstError(batch, rows));
      throw e;
    }
  }

  /// Returns if only the vectorized code fails.
  private void throwFirstError(Batch batch, Rows rows) {
    var expression = rowByRow.get();
    var single = new Rows();
    for (int i = 0; i < rows.size(); i++) {
      single.clear();
      single.add(rows.get(i));
      expression.evaluate(batch, single);
    }
  }
}
