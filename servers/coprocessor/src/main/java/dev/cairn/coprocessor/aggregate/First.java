package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;

/// The value in the first row of each group. The argument is not evaluated for other rows.
final class First extends Accumulator {
  private final Expression argument;
  private final Rows firstRows = new Rows();
  private int groupsSeen;

  First(SqlType type, Expression argument, MemoryBudget memory) {
    super(type, memory);
    this.argument = argument;
  }

  @Override
  void add(Batch batch, Rows rows, int[] groupByRow, int groupCount) {
    if (groupsSeen == groupCount) {
      return;
    }
    firstRows.clear();
    for (int i = 0; i < rows.size(); i++) {
      if (groupByRow[rows.get(i)] == groupsSeen) {
        firstRows.add(rows.get(i));
        groupsSeen++;
      }
    }
    var values = argument.evaluate(batch, firstRows);
    for (int i = 0; i < firstRows.size(); i++) {
      state.copy(groupByRow[firstRows.get(i)], values, firstRows.get(i));
    }
  }
}
