package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `value IN (candidate, ...)`: true if a candidate is equal, else NULL if anything is NULL.
final class InList implements Expression {
  private final Call call;
  private final List<Candidate> computed = new ArrayList<>();
  private final Column result = new Column(EvalType.INT);
  private final @Nullable ConstantSet constants;
  private final boolean hasNullConstant;
  private final Rows open = new Rows();

  /// A candidate that is compared row by row.
  private record Candidate(Expression expression, OperandOrder order) {}

  private InList(Call call) {
    this.call = call;
    var type = call.argumentType(0);
    var collated = type.evalType() == EvalType.STRING ? call.type() : SqlType.of(type.code());
    constants =
        ConstantSet.supports(type.evalType())
            ? new ConstantSet(type, Collation.of(collated), call.context().memory())
            : null;
    boolean hasNull = false;
    for (int i = 1; i < call.arguments().size(); i++) {
      if (constants == null || !(call.argument(i) instanceof Constant constant)) {
        computed.add(new Candidate(call.argument(i), OperandOrder.of(call, i)));
      } else if (constant.value().isNull(0)) {
        hasNull = true;
      } else {
        constants.add(constant);
      }
    }
    hasNullConstant = hasNull;
  }

  static void register(FunctionTable table) {
    // The protocol has no IN for vectors.
    for (var type : EnumSet.complementOf(EnumSet.of(EvalType.VECTOR))) {
      table.add(
          Signatures.of("In", type),
          call -> new InList(call.expect(EvalType.INT, 1, Integer.MAX_VALUE, _ -> type)));
    }
  }

  @Override
  public SqlType type() {
    return call.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    var values = call.argument(0).evaluate(batch, rows);
    result.ensureCapacity(rows.end());
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      boolean found = !values.isNull(row) && constants != null && constants.contains(values, row);
      if (values.isNull(row) || (!found && hasNullConstant)) {
        result.setNull(row);
      } else {
        result.setLong(row, found ? 1 : 0);
      }
    }
    for (var candidate : computed) {
      open.setFiltered(
          rows, row -> !values.isNull(row) && (result.isNull(row) || result.getLong(row) != 1));
      // Row by row, TiDB evaluates no candidate that cannot change the result.
      match(
          values,
          candidate.expression.evaluate(batch, call.rowByRow() ? open : rows),
          candidate.order,
          open);
    }
    return result;
  }

  private void match(Column values, Column candidates, OperandOrder order, Rows rows) {
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      if (candidates.isNull(row)) {
        result.setNull(row);
      } else if (order.compare(values, candidates, row) == 0) {
        result.setLong(row, 1);
      }
    }
  }
}
