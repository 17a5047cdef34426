package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;
import java.util.function.LongBinaryOperator;

/// Combines the bits of the integers that are not NULL.
final class BitAggregate extends Accumulator {
  private final Expression argument;
  private final LongBinaryOperator operator;
  private final long identity;
  private int groupsSeen;

  BitAggregate(
      SqlType type,
      Expression argument,
      LongBinaryOperator operator,
      long identity,
      MemoryBudget memory) {
    super(type, memory);
    this.argument = argument;
    this.operator = operator;
    this.identity = identity;
  }

  @Override
  void add(Batch batch, Rows rows, int[] groupByRow, int groupCount) {
    var bits = state.values();
    for (; groupsSeen < groupCount; groupsSeen++) {
      bits.setLong(groupsSeen, identity);
    }
    var values = argument.evaluate(batch, rows);
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      if (!values.isNull(row)) {
        int group = groupByRow[row];
        bits.setLong(group, operator.applyAsLong(bits.getLong(group), values.getLong(row)));
      }
    }
  }
}
