package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.executor.KeyRuns;
import dev.cairn.coprocessor.expression.Expression;
import java.util.List;

/// Groups rows that arrive in the order of their keys, without a hash table.
final class StreamGrouper implements Grouper {
  private final KeyRuns runs;
  private final GroupKeys groups;

  StreamGrouper(List<Expression> keys, MemoryBudget memory) {
    runs = new KeyRuns(keys);
    groups = new GroupKeys(keys, memory);
  }

  @Override
  public void assign(Batch batch, Rows rows, int[] groupByRow) {
    runs.load(batch, rows);
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      groupByRow[row] = runs.advance(row) ? groups.add(runs.keys(), row) : groups.count() - 1;
    }
  }

  @Override
  public GroupKeys groups() {
    return groups;
  }
}
