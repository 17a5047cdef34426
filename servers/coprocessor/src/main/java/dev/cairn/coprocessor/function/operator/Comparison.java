package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;

/// `<`, `<=`, `>`, `>=`, `=`, `<>` and `<=>`.
final class Comparison implements Expression {
  private final Call call;
  private final Operator operator;
  private final OperandOrder order;
  private final Column result = new Column(EvalType.INT);

  /// An operator, with its results for a left operand that is less, equal and greater.
  private enum Operator {
    LESS("LT", 1, 0, 0),
    AT_MOST("LE", 1, 1, 0),
    GREATER("GT", 0, 0, 1),
    AT_LEAST("GE", 0, 1, 1),
    EQUAL("EQ", 0, 1, 0),
    NOT_EQUAL("NE", 1, 0, 1),
    NULL_SAFE_EQUAL("NullEQ", 0, 1, 0);

    private final String prefix;
    private final int results;

    Operator(String prefix, int less, int equal, int greater) {
      this.prefix = prefix;
      this.results = less | equal << 1 | greater << 2;
    }

    int result(int comparison) {
      return results >> (Integer.signum(comparison) + 1) & 1;
    }
  }

  private Comparison(Call call, Operator operator) {
    this.call = call;
    this.operator = operator;
    this.order = OperandOrder.of(call, 1);
  }

  static void register(FunctionTable table) {
    for (var operator : Operator.values()) {
      for (var type : EvalType.values()) {
        table.add(
            Signatures.of(operator.prefix, type),
            call -> new Comparison(call.expect(EvalType.INT, type, type), operator));
      }
    }
  }

  @Override
  public SqlType type() {
    return call.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    var left = call.argument(0).evaluate(batch, rows);
    var right = call.argument(1).evaluate(batch, rows);
    result.ensureCapacity(rows.end());
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      if (!left.isNull(row) && !right.isNull(row)) {
        result.setLong(row, operator.result(order.compare(left, right, row)));
      } else if (operator == Operator.NULL_SAFE_EQUAL) {
        result.setLong(row, left.isNull(row) && right.isNull(row) ? 1 : 0);
      } else {
        result.setNull(row);
      }
    }
    return result;
  }
}
