package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the first rows in an order, for each run of rows with equal partition keys. Only the sort
/// keys are decoded for a row that is not among the first so far.
public final class TopNExecutor implements BatchExecutor {
  private final BatchExecutor input;
  private final List<SortKey> order;
  private final KeyRuns partitions;
  private final TopNHeap heap;
  private final Column[] keys;
  private final List<RetainedColumn> columns = new ArrayList<>();
  private final Rows accepted = new Rows();
  private int[] slotByRow = {};
  private boolean inputEnded;
  private @Nullable RetainedRows result;

  public TopNExecutor(
      BatchExecutor input,
      List<Expression> partitionKeys,
      List<SortKey> order,
      long limit,
      MemoryBudget memory) {
    this.input = input;
    this.order = List.copyOf(order);
    this.partitions = new KeyRuns(partitionKeys);
    this.heap = new TopNHeap(order, limit, memory);
    this.keys = new Column[order.size()];
    this.inputEnded = limit == 0;
    for (var type : input.types()) {
      columns.add(new RetainedColumn(type.evalType(), memory));
    }
  }

  @Override
  public List<SqlType> types() {
    return input.types();
  }

  @Override
  public int bufferedRows() {
    return heap.size();
  }

  @Override
  public Output next(int expected) {
    if (!inputEnded) {
      var output = input.next(expected);
      inputEnded = output.isLast();
      if (!output.rows().isEmpty()) {
        offer(output.batch(), output.rows());
        retainAccepted(output.batch());
      }
    }
    if (!inputEnded || !heap.finishPartition(Batch.ROWS_MAX)) {
      return Output.empty(false);
    }
    if (result == null) {
      var values = columns.stream().map(RetainedColumn::values).toList();
      result = new RetainedRows(values, heap.size(), heap::slot);
    }
    return result.next(expected);
  }

  private void offer(Batch batch, Rows rows) {
    partitions.load(batch, rows);
    for (int i = 0; i < keys.length; i++) {
      keys[i] = order.get(i).expression().evaluate(batch, rows);
    }
    if (slotByRow.length < rows.end()) {
      slotByRow = new int[rows.end()];
    }
    accepted.clear();
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      if (partitions.advance(row)) {
        heap.finishPartition(Integer.MAX_VALUE);
      }
      slotByRow[row] = heap.offer(keys, row);
      if (slotByRow[row] != TopNHeap.REJECTED) {
        accepted.add(row);
      }
    }
  }

  /// Copies in the order of arrival, so a slot that was taken twice ends up with its last row.
  private void retainAccepted(Batch batch) {
    for (int offset = 0; offset < columns.size() && !accepted.isEmpty(); offset++) {
      var from = batch.column(offset, accepted);
      var to = columns.get(offset);
      for (int i = 0; i < accepted.size(); i++) {
        to.copy(slotByRow[accepted.get(i)], from, accepted.get(i));
      }
    }
  }

  @Override
  public void close() {
    input.close();
  }
}
