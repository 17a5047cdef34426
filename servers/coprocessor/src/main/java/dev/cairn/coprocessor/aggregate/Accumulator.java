package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.executor.RetainedColumn;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import java.util.function.LongBinaryOperator;

/// The state of one aggregate function for all groups.
public abstract class Accumulator {
  private final SqlType type;

  /// The value so far of each group, which starts as NULL.
  final RetainedColumn state;

  Accumulator(SqlType type, MemoryBudget memory) {
    this.type = type;
    this.state = new RetainedColumn(type.evalType(), memory);
  }

  /// `COUNT`: the rows in which no argument is NULL.
  public static Accumulator count(SqlType type, List<Expression> arguments, MemoryBudget memory) {
    return new Count(type, arguments, memory);
  }

  /// `SUM` of values that have the representation of `type`, or of integers as a DECIMAL.
  public static Accumulator sum(SqlType type, Expression argument, MemoryBudget memory) {
    return type.evalType() == EvalType.DECIMAL && argument.type().evalType() == EvalType.INT
        ? new WideIntegerSum(type, argument, memory)
        : new Sum(type, argument, memory);
  }

  public static Accumulator min(SqlType type, Expression argument, MemoryBudget memory) {
    return new Extremum(type, argument, -1, memory);
  }

  public static Accumulator max(SqlType type, Expression argument, MemoryBudget memory) {
    return new Extremum(type, argument, 1, memory);
  }

  /// The value in the first row of the group, even if it is NULL.
  public static Accumulator first(SqlType type, Expression argument, MemoryBudget memory) {
    return new First(type, argument, memory);
  }

  /// `BIT_AND`, `BIT_OR` or `BIT_XOR` of integers.
  ///
  /// @param identity the result for a group that has only NULL
  public static Accumulator bits(
      SqlType type,
      Expression argument,
      LongBinaryOperator operator,
      long identity,
      MemoryBudget memory) {
    return new BitAggregate(type, argument, operator, identity, memory);
  }

  final SqlType type() {
    return type;
  }

  /// Adds `rows`, whose groups are below `groupCount`. [#state] has room for these groups.
  abstract void add(Batch batch, Rows rows, int[] groupByRow, int groupCount);

  /// The results by group. Called once, after the last rows.
  Column finish(int groupCount) {
    return state.values();
  }
}
