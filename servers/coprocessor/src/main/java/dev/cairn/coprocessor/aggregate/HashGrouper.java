package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.executor.ValueOrder;
import dev.cairn.coprocessor.expression.Expression;
import java.util.Arrays;
import java.util.List;

/// Groups by any keys: it hashes them column by column, then compares each row with the groups that
/// have its hash.
final class HashGrouper implements Grouper {
  private final List<Expression> keys;
  private final long seed;
  private final GroupKeys groups;
  private final GroupTable table;
  private final Column[] groupColumns;
  private final Column[] rowColumns;
  private final ValueHash[] hashes;
  private final ValueOrder[] orders;
  private long[] hashByRow = {};

  HashGrouper(List<Expression> keys, long seed, MemoryBudget memory) {
    this.keys = List.copyOf(keys);
    this.seed = seed;
    groups = new GroupKeys(keys, memory);
    table = new GroupTable(seed, memory);
    groupColumns = groups.columns().toArray(Column[]::new);
    rowColumns = new Column[keys.size()];
    hashes = new ValueHash[keys.size()];
    orders = new ValueOrder[keys.size()];
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = ValueHash.of(keys.get(i).type(), memory);
      orders[i] = ValueOrder.of(keys.get(i).type());
    }
  }

  @Override
  public void assign(Batch batch, Rows rows, int[] groupByRow) {
    if (hashByRow.length < groupByRow.length) {
      hashByRow = new long[groupByRow.length];
    }
    Arrays.fill(hashByRow, 0, rows.end(), seed);
    for (int i = 0; i < rowColumns.length; i++) {
      rowColumns[i] = keys.get(i).evaluate(batch, rows);
      hash(hashes[i], rowColumns[i], rows);
    }
    for (int i = 0; i < rows.size(); i++) {
      groupByRow[rows.get(i)] = groupOf(rows.get(i));
    }
  }

  private void hash(ValueHash hash, Column column, Rows rows) {
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      long before = hashByRow[row];
      hashByRow[row] = column.isNull(row) ? before * 31 + 1 : hash.hash(before, column, row);
    }
  }

  private int groupOf(int row) {
    long hash = hashByRow[row];
    int slot = table.find(hash);
    for (; table.group(slot) != GroupTable.NONE; slot = table.findNext(slot, hash)) {
      if (matches(table.group(slot), row)) {
        return table.group(slot);
      }
    }
    int group = groups.add(rowColumns, row);
    table.put(slot, hash, group);
    return group;
  }

  private boolean matches(int group, int row) {
    for (int i = 0; i < orders.length; i++) {
      if (orders[i].compare(groupColumns[i], group, rowColumns[i], row) != 0) {
        return false;
      }
    }
    return true;
  }

  @Override
  public GroupKeys groups() {
    return groups;
  }
}
