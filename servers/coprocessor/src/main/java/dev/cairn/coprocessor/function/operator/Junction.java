package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import kvproto.tipb.ScalarFuncSig;

/// AND and OR. The right operand is evaluated only for the rows that the left one leaves open.
final class Junction implements Expression {
  private final Call call;

  /// The value of an operand that decides the result: false for AND, true for OR.
  private final boolean decisive;

  private final Column result = new Column(EvalType.INT);
  private final Rows open = new Rows();

  private Junction(Call call, boolean decisive) {
    this.call = call.expect(EvalType.INT, EvalType.INT, EvalType.INT);
    this.decisive = decisive;
  }

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.LogicalAnd, call -> new Junction(call, false));
    table.add(ScalarFuncSig.LogicalOr, call -> new Junction(call, true));
  }

  @Override
  public SqlType type() {
    return call.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    result.ensureCapacity(rows.end());
    open.clear();
    var left = call.argument(0).evaluate(batch, rows);
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      setResult(left, row);
      if (!decides(left, row)) {
        open.add(row);
      }
    }
    if (open.isEmpty()) {
      return result;
    }
    var right = call.argument(1).evaluate(batch, open);
    for (int i = 0; i < open.size(); i++) {
      int row = open.get(i);
      if (right.isNull(row) || decides(right, row)) {
        setResult(right, row);
      }
    }
    return result;
  }

  private boolean decides(Column operand, int row) {
    return !operand.isNull(row) && (operand.getLong(row) != 0) == decisive;
  }

  private void setResult(Column operand, int row) {
    if (operand.isNull(row)) {
      result.setNull(row);
    } else {
      result.setLong(row, operand.getLong(row) != 0 ? 1 : 0);
    }
  }
}
