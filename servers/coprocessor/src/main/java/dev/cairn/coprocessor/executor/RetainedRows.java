package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;

/// Hands out, batch by batch, the rows that an executor has collected.
public final class RetainedRows implements Batch {
  private final List<Column> source;
  private final int count;
  private final IntUnaryOperator order;
  private final List<Column> columns = new ArrayList<>();
  private final Rows rows = new Rows();
  private int start;
  private int end;

  /// @param order maps a position in the output, below `count`, to a row of `source`
  public RetainedRows(List<Column> source, int count, IntUnaryOperator order) {
    this.source = List.copyOf(source);
    this.count = count;
    this.order = order;
    for (var column : source) {
      columns.add(new Column(column.type()));
    }
  }

  public BatchExecutor.Output next(int expected) {
    start = end;
    end = start + Math.min(expected, count - start);
    rows.setFirst(end - start);
    return new BatchExecutor.Output(this, rows, end == count);
  }

  @Override
  public Column column(int offset, Rows wanted) {
    var column = columns.get(offset);
    var from = source.get(offset);
    column.ensureCapacity(wanted.end());
    for (int i = 0; i < wanted.size(); i++) {
      int row = wanted.get(i);
      column.copy(row, from, order.applyAsInt(start + row));
    }
    return column;
  }
}
