package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.executor.RetainedColumn;
import dev.cairn.coprocessor.expression.Expression;
import java.util.ArrayList;
import java.util.List;

/// The key values of each group, taken from its first row.
final class GroupKeys {
  private final List<RetainedColumn> columns = new ArrayList<>();
  private int count;

  GroupKeys(List<Expression> keys, MemoryBudget memory) {
    for (var key : keys) {
      columns.add(new RetainedColumn(key.type().evalType(), memory));
    }
  }

  int count() {
    return count;
  }

  /// Adds a group with the keys of `row`, and returns its number.
  int add(Column[] keys, int row) {
    for (int i = 0; i < columns.size(); i++) {
      columns.get(i).copy(count, keys[i], row);
    }
    return count++;
  }

  List<Column> columns() {
    return columns.stream().map(RetainedColumn::values).toList();
  }
}
