package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.executor.BatchExecutor;
import dev.cairn.coprocessor.executor.RetainedRows;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Outputs one row per group when its input ends: the aggregates, then the keys. The groups are in
/// the order of their first rows, so sorted input gives sorted output.
public final class AggregationExecutor implements BatchExecutor {
  private final BatchExecutor input;
  private final Grouper grouper;
  private final List<Accumulator> accumulators;
  private final List<SqlType> types = new ArrayList<>();
  private int[] groupByRow = {};
  private @Nullable RetainedRows result;

  private AggregationExecutor(
      BatchExecutor input, List<Accumulator> accumulators, List<Expression> keys, Grouper grouper) {
    this.input = input;
    this.grouper = grouper;
    this.accumulators = List.copyOf(accumulators);
    accumulators.forEach(accumulator -> types.add(accumulator.type()));
    keys.forEach(key -> types.add(key.type()));
  }

  /// Hash aggregation, for input in any order.
  ///
  /// @param seed a random number for the hash function; the output does not depend on it
  public static AggregationExecutor hash(
      BatchExecutor input,
      List<Accumulator> accumulators,
      List<Expression> keys,
      long seed,
      MemoryBudget memory) {
    Grouper grouper;
    if (keys.isEmpty()) {
      grouper = new SingleGrouper(memory);
    } else if (keys.size() == 1 && keys.getFirst().type().evalType() == EvalType.INT) {
      grouper = new IntegerGrouper(keys.getFirst(), seed, memory);
    } else {
      grouper = new HashGrouper(keys, seed, memory);
    }
    return new AggregationExecutor(input, accumulators, keys, grouper);
  }

  /// Stream aggregation, for input in which the rows of a group are next to each other.
  public static AggregationExecutor stream(
      BatchExecutor input,
      List<Accumulator> accumulators,
      List<Expression> keys,
      MemoryBudget memory) {
    var grouper = keys.isEmpty() ? new SingleGrouper(memory) : new StreamGrouper(keys, memory);
    return new AggregationExecutor(input, accumulators, keys, grouper);
  }

  @Override
  public List<SqlType> types() {
    return types;
  }

  @Override
  public int bufferedRows() {
    return grouper.groups().count();
  }

  @Override
  public Output next(int expected) {
    if (result == null) {
      var output = input.next(expected);
      if (!output.rows().isEmpty()) {
        add(output.batch(), output.rows());
      }
      if (!output.isLast()) {
        return Output.empty(false);
      }
      result = finish();
    }
    return result.next(expected);
  }

  private void add(Batch batch, Rows rows) {
    if (groupByRow.length < rows.end()) {
      groupByRow = new int[Math.max(rows.end(), groupByRow.length * 2)];
    }
    grouper.assign(batch, rows, groupByRow);
    int groupCount = grouper.groups().count();
    for (var accumulator : accumulators) {
      accumulator.state.ensureCapacity(groupCount);
      accumulator.add(batch, rows, groupByRow, groupCount);
    }
  }

  private RetainedRows finish() {
    var groups = grouper.groups();
    var columns = new ArrayList<Column>();
    for (var accumulator : accumulators) {
      columns.add(accumulator.finish(groups.count()));
    }
    columns.addAll(groups.columns());
    return new RetainedRows(columns, groups.count(), IntUnaryOperator.identity());
  }

  @Override
  public void close() {
    input.close();
  }
}
