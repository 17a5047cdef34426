package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.util.stream.IntStream;

/// Evaluates the arguments column by column, then applies a [RowFunction] to each row.
final class RowExpression implements Expression {
  /// The most that the object of a DECIMAL takes.
  private static final long DECIMAL_BYTES = 96;

  private final Call call;
  private final NullHandling nullHandling;
  private final RowFunction function;
  private final Column result;
  private final Row row;
  private final int[] byteArguments;
  private final Rows remaining = new Rows();

  /// What a NULL argument does.
  enum NullHandling {
    /// The result is NULL, and the later arguments are not evaluated.
    STOP,
    /// The result is NULL, but all arguments are evaluated.
    PROPAGATE,
    /// [#STOP] for the first argument, and [#PASS] for the others.
    STOP_AT_FIRST,
    /// The function decides.
    PASS
  }

  RowExpression(Call call, NullHandling nullHandling, RowFunction function) {
    this.call = call;
    this.nullHandling = nullHandling;
    this.function = function;
    this.result = new Column(call.type().evalType());
    this.row = new Row(call.arguments().size(), result, call.context().memory());
    this.byteArguments =
        IntStream.range(0, row.count())
            .filter(i -> call.argumentType(i).evalType().isBytes())
            .toArray();
  }

  @Override
  public SqlType type() {
    return call.type();
  }

  @Override
  public Column evaluate(Batch batch, Rows rows) {
    result.reset(rows.end());
    for (int i = 0; i < rows.size(); i++) {
      result.setNull(rows.get(i));
    }
    var computed = evaluateArguments(batch, rows);
    row.startBatch();
    if (result.type() == EvalType.DECIMAL) {
      row.expectBytes(DECIMAL_BYTES * computed.size());
    }
    for (int i = 0; i < computed.size(); i++) {
      row.number = computed.get(i);
      long bytes = argumentBytes();
      if (bytes >= MemoryBudget.TEMPORARY_BYTES_MIN) {
        // Any function may copy its arguments once. One that needs more counts that itself.
        call.context().memory().countTemporary(bytes);
      }
      function.apply(row);
      // A batch of long strings, JSON documents or vectors can take very long.
      call.context().countWork(bytes);
    }
    return result;
  }

  private long argumentBytes() {
    long bytes = 0;
    for (int argument : byteArguments) {
      bytes += row.isNull(argument) ? 0 : row.bytes(argument).length;
    }
    return bytes;
  }

  /// Returns the rows to which the function applies.
  private Rows evaluateArguments(Batch batch, Rows rows) {
    var computed = rows;
    for (int i = 0; i < row.count(); i++) {
      var needed = nullHandling == NullHandling.PROPAGATE ? rows : computed;
      var argument = call.argument(i).evaluate(batch, needed);
      row.arguments[i] = argument;
      boolean passesNull =
          nullHandling == NullHandling.PASS
              || (nullHandling == NullHandling.STOP_AT_FIRST && i > 0);
      if (!passesNull && hasNull(argument, computed)) {
        remaining.setFiltered(computed, number -> !argument.isNull(number));
        computed = remaining;
      }
    }
    return computed;
  }

  private static boolean hasNull(Column column, Rows rows) {
    for (int i = 0; i < rows.size(); i++) {
      if (column.isNull(rows.get(i))) {
        return true;
      }
    }
    return false;
  }
}
