package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FailsAsNull;
import dev.cairn.coprocessor.expression.RetriedArgument;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;

/// The argument of a function that never fails because of it, even in strict mode: a row that
/// raises an error is NULL or has a substitute.
final class LenientArgument implements Expression {
  private final Expression argument;
  private final Substitute substitute;
  private final Column result;
  private final Rows single = new Rows();

  /// Sets a row that raised an error; it stays NULL otherwise.
  interface Substitute {
    Substitute NONE = (_, _, _) -> {};

    void set(SqlException error, Column column, int row);
  }

  private LenientArgument(Expression argument, Substitute substitute) {
    this.argument = argument instanceof FailsAsNull(var inner) ? inner : argument;
    this.substitute = substitute;
    this.result = new Column(argument.type().evalType());
  }

  /// `call`, which has one argument, with that argument made lenient.
  static Call wrap(Call call, Substitute substitute) {
    return new Call(
        call.signature(),
        call.type(),
        List.of(new LenientArgument(call.argument(0), substitute)),
        call.metadata(),
        call.context());
  }

  @Override
  public SqlType type() {
    return argument.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    try {
      return argument.evaluate(batch, rows);
    } catch (SqlException _) {
      result.ensureCapacity(rows.end());
      for (int i = 0; i < rows.size(); i++) {
        evaluateRow(batch, rows.get(i));
      }
      return result;
    }
  }

  private void evaluateRow(Batch batch, int row) {
    single.clear();
    single.add(row);
    var rowCode = argument instanceof RetriedArgument retried ? retried.rowByRow().get() : argument;
    try {
      result.copy(row, rowCode.evaluate(batch, single), row);
    } catch (SqlException e) {
      result.setNull(row);
      substitute.set(e, result, row);
    }
  }
}
