package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.executor.ValueOrder;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.HybridValues;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;

/// `MIN` or `MAX`. Unlike `ORDER BY`, they compare ENUM and SET values by name. Of equal values,
/// the first is kept.
final class Extremum extends Accumulator {
  private final Expression argument;
  private final int direction;
  private final ValueOrder order;

  /// @param direction 1 for the greatest value, -1 for the least
  Extremum(SqlType type, Expression argument, int direction, MemoryBudget memory) {
    super(type, memory);
    this.argument = argument;
    this.direction = direction;
    this.order = order(argument.type());
  }

  private static ValueOrder order(SqlType type) {
    if (type.code() != TypeCode.ENUM && type.code() != TypeCode.SET) {
      return ValueOrder.ofValues(type);
    }
    var collation = Collation.of(type);
    return (a, i, b, j) ->
        a.getLong(i) == b.getLong(j)
            ? 0
            : collation.compare(
                HybridValues.toBytes(type, a.getLong(i)), HybridValues.toBytes(type, b.getLong(j)));
  }

  @Override
  void add(Batch batch, Rows rows, int[] groupByRow, int groupCount) {
    var values = argument.evaluate(batch, rows);
    var best = state.values();
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      int group = groupByRow[row];
      if (!values.isNull(row)
          && (best.isNull(group)
              || Integer.signum(order.compare(values, row, best, group)) == direction)) {
        state.copy(group, values, row);
      }
    }
  }
}
