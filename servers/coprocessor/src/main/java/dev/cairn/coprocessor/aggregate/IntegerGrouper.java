package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.expression.Expression;
import java.util.List;

/// Groups by one integer, which is its own code in the hash table.
final class IntegerGrouper implements Grouper {
  private final Expression key;
  private final GroupKeys groups;
  private final GroupTable table;
  private int nullGroup = GroupTable.NONE;

  IntegerGrouper(Expression key, long seed, MemoryBudget memory) {
    this.key = key;
    this.groups = new GroupKeys(List.of(key), memory);
    this.table = new GroupTable(seed, memory);
  }

  @Override
  public void assign(Batch batch, Rows rows, int[] groupByRow) {
    var values = key.evaluate(batch, rows);
    Column[] keys = {values};
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      groupByRow[row] = values.isNull(row) ? groupOfNull(keys, row) : groupOfValue(keys, row);
    }
  }

  private int groupOfNull(Column[] keys, int row) {
    if (nullGroup == GroupTable.NONE) {
      nullGroup = groups.add(keys, row);
    }
    return nullGroup;
  }

  private int groupOfValue(Column[] keys, int row) {
    long value = keys[0].getLong(row);
    int slot = table.find(value);
    int group = table.group(slot);
    if (group == GroupTable.NONE) {
      group = groups.add(keys, row);
      table.put(slot, value, group);
    }
    return group;
  }

  @Override
  public GroupKeys groups() {
    return groups;
  }
}
