package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;

/// ELT, which evaluates only the strings that its first argument chooses. TiDB's vectorized code
/// evaluates such a string for all rows, so any of them can fail.
final class EltExpression implements Expression {
  private final Call call;
  private final Column result = new Column(STRING);
  private final Rows remaining = new Rows();
  private final Rows chosen = new Rows();

  EltExpression(Call call) {
    this.call = call.expect(STRING, 2, Integer.MAX_VALUE, i -> i == 0 ? INT : STRING);
  }

  @Override
  public SqlType type() {
    return call.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    result.reset(rows.end());
    for (int i = 0; i < rows.size(); i++) {
      result.setNull(rows.get(i));
    }
    var choices = call.argument(0).evaluate(batch, rows);
    int count = call.arguments().size();
    remaining.setFiltered(
        rows,
        row -> !choices.isNull(row) && choices.getLong(row) >= 1 && choices.getLong(row) < count);
    while (!remaining.isEmpty()) {
      int choice = (int) choices.getLong(remaining.get(0));
      chosen.setFiltered(remaining, row -> choices.getLong(row) == choice);
      remaining.setFiltered(remaining, row -> choices.getLong(row) != choice);
      var values = call.argument(choice).evaluate(batch, call.rowByRow() ? chosen : rows);
      for (int i = 0; i < chosen.size(); i++) {
        result.copy(chosen.get(i), values, chosen.get(i));
      }
    }
    return result;
  }
}
