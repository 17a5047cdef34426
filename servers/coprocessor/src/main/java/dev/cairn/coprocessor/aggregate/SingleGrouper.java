package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import java.util.List;

/// Puts all rows in one group. Without rows there is no group: TiDB supplies the empty result.
final class SingleGrouper implements Grouper {
  private final GroupKeys groups;

  SingleGrouper(MemoryBudget memory) {
    groups = new GroupKeys(List.of(), memory);
  }

  @Override
  public void assign(Batch batch, Rows rows, int[] groupByRow) {
    if (groups.count() == 0) {
      groups.add(new Column[0], 0);
    }
  }

  @Override
  public GroupKeys groups() {
    return groups;
  }
}
