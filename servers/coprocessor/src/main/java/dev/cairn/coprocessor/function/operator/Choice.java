package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.util.function.IntPredicate;

/// CASE and IF, whose arguments are pairs of a condition and a value, then an optional default.
/// Each argument is evaluated only for the rows that reach it.
final class Choice implements Expression {
  private final Call call;
  private final Column result;
  private final Rows open = new Rows();
  private final Rows chosen = new Rows();

  private Choice(Call call, EvalType type, int min, int max) {
    int last = call.arguments().size() - 1;
    this.call = call.expect(type, min, max, i -> i % 2 == 0 && i < last ? EvalType.INT : type);
    this.result = new Column(type);
  }

  static void register(FunctionTable table) {
    for (var type : EvalType.values()) {
      table.add(Signatures.of("If", type), call -> new Choice(call, type, 3, 3));
      table.add(
          Signatures.of("CaseWhen", type), call -> new Choice(call, type, 1, Integer.MAX_VALUE));
    }
  }

  @Override
  public SqlType type() {
    return call.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    result.reset(rows.end());
    int count = call.arguments().size();
    var remaining = rows;
    for (int i = 0; i + 1 < count && !remaining.isEmpty(); i += 2) {
      var condition = call.argument(i).evaluate(batch, remaining);
      IntPredicate holds = row -> !condition.isNull(row) && condition.getLong(row) != 0;
      chosen.setFiltered(remaining, holds);
      open.setFiltered(remaining, holds.negate());
      remaining = open;
      take(call.argument(i + 1), batch, chosen);
    }
    if (count % 2 == 1) {
      take(call.argument(count - 1), batch, remaining);
    } else {
      for (int i = 0; i < remaining.size(); i++) {
        result.setNull(remaining.get(i));
      }
    }
    return result;
  }

  private void take(Expression value, Batch batch, Rows rows) {
    if (rows.isEmpty()) {
      return;
    }
    var values = value.evaluate(batch, rows);
    for (int i = 0; i < rows.size(); i++) {
      result.copy(rows.get(i), values, rows.get(i));
    }
  }
}
