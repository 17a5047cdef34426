package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.type.SqlType;
import java.util.ArrayList;

/// The argument of a function that ignores its errors, even in strict mode: a row that raises an
/// error is NULL or has a substitute.
public final class LenientArgument implements Expression {
  private final Expression argument;
  private final Substitute substitute;
  private final Column result;
  private final Rows single = new Rows();

  /// Sets a row that raised an error; it stays NULL otherwise. May throw the error instead.
  public interface Substitute {
    Substitute NONE = (_, _, _) -> {};

    void set(SqlException error, Column column, int row);
  }

  private LenientArgument(Expression argument, Substitute substitute) {
    this.argument = argument instanceof FailsAsNull(var inner) ? inner : argument;
    this.substitute = substitute;
    this.result = new Column(argument.type().evalType());
  }

  /// `call` with its first argument made lenient.
  public static Call wrap(Call call, Substitute substitute) {
    var arguments = new ArrayList<>(call.arguments());
    arguments.set(0, new LenientArgument(call.argument(0), substitute));
    return new Call(call.signature(), call.type(), arguments, call.metadata(), call.context());
  }

  @Override
  public SqlType type() {
    return argument.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    try {
      return argument.evaluate(batch, rows);
    } catch (SqlException e) {
      result.ensureCapacity(rows.end());
      // A second evaluation would fail alike, and double the work at each level of nesting.
      if (rows.size() == 1 && !(argument instanceof RetriedArgument)) {
        setFailed(rows.get(0), e);
        return result;
      }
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
      setFailed(row, e);
    }
  }

  private void setFailed(int row, SqlException error) {
    result.setNull(row);
    substitute.set(error, result, row);
  }
}
