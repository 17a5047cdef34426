package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;

/// Counts the rows in which no argument is NULL.
final class Count extends Accumulator {
  private final List<Expression> arguments;
  private final Rows counted = new Rows();
  private int groupsSeen;

  Count(SqlType type, List<Expression> arguments, MemoryBudget memory) {
    super(type, memory);
    // COUNT(*) arrives as COUNT(1).
    this.arguments = arguments.stream().filter(argument -> !isNeverNull(argument)).toList();
  }

  private static boolean isNeverNull(Expression argument) {
    return argument instanceof Constant constant && !constant.value().isNull(0);
  }

  @Override
  void add(Batch batch, Rows rows, int[] groupByRow, int groupCount) {
    var counts = state.values();
    for (; groupsSeen < groupCount; groupsSeen++) {
      counts.setLong(groupsSeen, 0);
    }
    var remaining = rows;
    for (var argument : arguments) {
      var values = argument.evaluate(batch, remaining);
      counted.setFiltered(remaining, row -> !values.isNull(row));
      remaining = counted;
    }
    if (groupCount == 1) {
      counts.setLong(0, counts.getLong(0) + remaining.size());
      return;
    }
    for (int i = 0; i < remaining.size(); i++) {
      int group = groupByRow[remaining.get(i)];
      counts.setLong(group, counts.getLong(group) + 1);
    }
  }
}
