package dev.cairn.coprocessor.plan;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.RetriedArgument;
import dev.cairn.coprocessor.type.SqlType;

/// An aggregate's argument or a group key. If its vectorized code fails, the result is that of its
/// row code, as in unistore: the error of the first row, or none if no row needs the part that
/// failed.
record AggregateArgument(RetriedArgument argument, EvalContext context) implements Expression {
  @Override
  public SqlType type() {
    return argument.type();
  }

  @Override
  public boolean isConstant() {
    return argument.vectorized().isConstant();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    return context.withFallback(
        () -> argument.evaluate(batch, rows),
        () -> new EarliestFailure(argument.rowByRow().get()).evaluate(batch, rows));
  }
}
