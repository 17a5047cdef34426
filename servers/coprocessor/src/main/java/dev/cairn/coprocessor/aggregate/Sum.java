package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;

/// Adds integers, doubles or decimals in their own representation.
final class Sum extends Accumulator {
  private final Expression argument;

  Sum(SqlType type, Expression argument, MemoryBudget memory) {
    super(type, memory);
    this.argument = argument;
  }

  @Override
  void add(Batch batch, Rows rows, int[] groupByRow, int groupCount) {
    var values = argument.evaluate(batch, rows);
    var sums = state.values();
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      if (values.isNull(row)) {
        continue;
      }
      int group = groupByRow[row];
      if (sums.isNull(group)) {
        sums.copy(group, values, row);
      } else if (sums.type() == EvalType.DECIMAL) {
        sums.setDecimal(group, sums.getDecimal(group).add(values.getDecimal(row)));
      } else if (sums.type() == EvalType.REAL) {
        sums.setDouble(group, sums.getDouble(group) + values.getDouble(row));
      } else {
        sums.setLong(group, addIntegers(sums.getLong(group), values.getLong(row)));
      }
    }
  }

  private long addIntegers(long a, long b) {
    long sum = a + b;
    if (argument.type().isUnsigned()) {
      if (Long.compareUnsigned(sum, a) < 0) {
        throw SqlException.outOfRange(
            "BIGINT UNSIGNED",
            "(" + Long.toUnsignedString(a) + ", " + Long.toUnsignedString(b) + ")");
      }
    } else if (((a ^ sum) & (b ^ sum)) < 0) {
      throw SqlException.outOfRange("BIGINT", "(" + a + ", " + b + ")");
    }
    return sum;
  }
}
