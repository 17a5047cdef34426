package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.executor.RetainedColumn;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.math.BigDecimal;
import java.math.BigInteger;

/// Adds integers without overflow, and converts each total to a DECIMAL at the end.
final class WideIntegerSum extends Accumulator {
  private final Expression argument;
  private final boolean isUnsigned;

  /// A total is `high * 2^64 + low`, where both are signed. `high` is NULL while it is 0.
  private final RetainedColumn low;

  private final RetainedColumn high;

  WideIntegerSum(SqlType type, Expression argument, MemoryBudget memory) {
    super(type, memory);
    this.argument = argument;
    this.isUnsigned = argument.type().isUnsigned() || argument.type().isHybrid();
    this.low = new RetainedColumn(EvalType.INT, memory);
    this.high = new RetainedColumn(EvalType.INT, memory);
  }

  @Override
  void add(Batch batch, Rows rows, int[] groupByRow, int groupCount) {
    low.ensureCapacity(groupCount);
    high.ensureCapacity(groupCount);
    var values = argument.evaluate(batch, rows);
    var lows = low.values();
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      if (values.isNull(row)) {
        continue;
      }
      int group = groupByRow[row];
      long value = values.getLong(row);
      long before = lows.isNull(group) ? 0 : lows.getLong(group);
      long sum = before + value;
      lows.setLong(group, sum);
      if (((before ^ sum) & (value ^ sum)) < 0) {
        carry(group, value < 0 ? -1 : 1);
      }
      if (isUnsigned && value < 0) {
        carry(group, 1);
      }
    }
  }

  private void carry(int group, int amount) {
    var highs = high.values();
    highs.setLong(group, (highs.isNull(group) ? 0 : highs.getLong(group)) + amount);
  }

  @Override
  Column finish(int groupCount) {
    for (int group = 0; group < groupCount; group++) {
      if (!low.values().isNull(group)) {
        state.values().setDecimal(group, total(group));
      }
    }
    return state.values();
  }

  private Decimal total(int group) {
    long lowPart = low.values().getLong(group);
    if (high.values().isNull(group)) {
      return Decimal.of(lowPart);
    }
    var highPart = BigInteger.valueOf(high.values().getLong(group)).shiftLeft(Long.SIZE);
    return Decimal.of(new BigDecimal(highPart.add(BigInteger.valueOf(lowPart))));
  }
}
