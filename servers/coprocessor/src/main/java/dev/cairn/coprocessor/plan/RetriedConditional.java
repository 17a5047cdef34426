package dev.cairn.coprocessor.plan;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.RetriedArgument;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;

/// A conditional function. TiDB evaluates its branches for the whole batch, and changes to its row
/// code if one of them raises an error or a warning.
///
/// @param firstBranch an error in an earlier argument is reported at once
/// @param valueDependsOnCode whether the row code can give another value where nothing is raised
record RetriedConditional(
    RetriedArgument function,
    List<Expression> arguments,
    int firstBranch,
    boolean valueDependsOnCode,
    EvalContext context)
    implements Expression {
  @Override
  public SqlType type() {
    return function.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    var result =
        valueDependsOnCode ? null : context.unlessRaised(() -> function.evaluate(batch, rows));
    if (result != null) {
      return result;
    }
    for (var branch : arguments.subList(firstBranch, arguments.size())) {
      if (context.unlessRaised(() -> branch.evaluate(batch, rows)) == null) {
        return evaluateRowByRow(batch, rows);
      }
    }
    return function.evaluate(batch, rows);
  }

  private Column evaluateRowByRow(Batch batch, Rows rows) {
    for (var condition : arguments.subList(0, firstBranch)) {
      var _ = context.withoutWarnings(() -> condition.evaluate(batch, rows));
    }
    return new EarliestFailure(function.rowByRow().get()).evaluate(batch, rows);
  }
}
