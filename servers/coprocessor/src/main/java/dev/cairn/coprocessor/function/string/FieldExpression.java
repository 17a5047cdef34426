package dev.cairn.coprocessor.function.string;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;

/// FIELD: the position of the first argument among the others, or 0. Row by row, TiDB evaluates no
/// argument after a match, and none at all after a NULL in first place.
final class FieldExpression implements Expression {
  private final Call call;
  private final Equality equality;
  private final Column result = new Column(EvalType.INT);
  private final Rows remaining = new Rows();

  /// Compares two values that are not null.
  interface Equality {
    boolean test(Column wanted, Column candidate, int row);
  }

  FieldExpression(Call call, EvalType type, Equality equality) {
    this.call = call.expect(EvalType.INT, 2, Integer.MAX_VALUE, _ -> type);
    this.equality = equality;
  }

  @Override
  public SqlType type() {
    return call.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    result.ensureCapacity(rows.end());
    for (int i = 0; i < rows.size(); i++) {
      result.setLong(rows.get(i), 0);
    }
    var wanted = call.argument(0).evaluate(batch, rows);
    remaining.setFiltered(rows, row -> !wanted.isNull(row));
    for (int position = 1; position < call.arguments().size(); position++) {
      var candidates = call.argument(position).evaluate(batch, call.rowByRow() ? remaining : rows);
      for (int i = 0; i < remaining.size(); i++) {
        int row = remaining.get(i);
        if (!candidates.isNull(row) && equality.test(wanted, candidates, row)) {
          result.setLong(row, position);
        }
      }
      remaining.setFiltered(remaining, row -> result.getLong(row) == 0);
    }
    return result;
  }
}
