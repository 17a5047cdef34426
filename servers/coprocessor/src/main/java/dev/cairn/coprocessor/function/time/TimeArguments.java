package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
import dev.cairn.coprocessor.time.DateFormatter;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.time.IntervalUnit;
import dev.cairn.coprocessor.time.TimeErrors;
import java.nio.charset.StandardCharsets;

/// Reads the arguments of date and time functions.
final class TimeArguments {
  private TimeArguments() {}

  static String text(Row row, int argument) {
    return new String(row.bytes(argument), StandardCharsets.UTF_8);
  }

  /// A unit is a keyword in SQL, so it is a constant in the plan.
  static IntervalUnit unit(Call call, int argument) {
    if (call.argument(argument) instanceof Constant constant && !constant.value().isNull(0)) {
      return IntervalUnit.of(new String(constant.value().getBytes(0), StandardCharsets.UTF_8));
    }
    throw RequestException.malformed(
        "the unit of function %s is not a constant".formatted(call.signature()));
  }

  /// A function whose result is NULL if it throws an invalid value that the statement tolerates.
  static RowFunction reporting(Call call, RowFunction function) {
    var context = call.context();
    return row -> {
      try {
        function.apply(row);
      } catch (SqlException e) {
        TimeErrors.report(e, context);
      }
    };
  }

  /// Sets the result to `time` in the format that an argument gives.
  static void setFormatted(Row row, DateTime time, int patternArgument) {
    row.expectBytes((long) row.bytes(patternArgument).length * DateFormatter.EXPANSION_MAX);
    var formatted = DateFormatter.format(time, text(row, patternArgument));
    row.setBytes(formatted.getBytes(StandardCharsets.UTF_8));
  }
}
