package dev.cairn.coprocessor.function.json;

import static dev.cairn.coprocessor.type.EvalType.DATETIME;
import static dev.cairn.coprocessor.type.EvalType.DURATION;
import static dev.cairn.coprocessor.type.EvalType.JSON;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.json.JsonStrings;
import dev.cairn.coprocessor.json.JsonValue;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.time.DateTimeParser;
import dev.cairn.coprocessor.time.DateTimes;
import dev.cairn.coprocessor.time.DurationParser;
import dev.cairn.coprocessor.time.TimeErrors;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Casts JSON values to dates and times. Only temporal values and strings have a result.
final class JsonTimes {
  private JsonTimes() {}

  static Expression toDateTime(Call call) {
    var checked = call.expect(DATETIME, JSON);
    var type = checked.type().code();
    int fsp = fsp(call);
    return checked.strict(row -> {
      try {
        row.setDateTime(dateTime(JsonValue.of(row.bytes(0)), type, fsp, call.context()));
      } catch (SqlException e) {
        TimeErrors.report(e, call.context());
      }
    });
  }

  static Expression toDuration(Call call) {
    int fsp = fsp(call);
    var context = call.context();
    return call.expect(DURATION, JSON)
        .strict(row -> {
          var value = JsonValue.of(row.bytes(0));
          switch (value.type()) {
            // As in TiDB, a temporal value keeps the digits that the cast does not show.
            case DATE, DATETIME, TIMESTAMP ->
                row.setInteger(DateTimes.toDuration(value.dateTime(fsp), fsp));
            case TIME -> row.setInteger(value.longValue());
            case STRING -> row.setInteger(parseDuration(value, fsp, context));
            default -> context.onTruncation(JsonNumbers.truncated("time", value));
          }
        });
  }

  private static DateTime dateTime(JsonValue value, TypeCode type, int fsp, EvalContext context) {
    return switch (value.type()) {
      case DATE, DATETIME, TIMESTAMP -> withoutClockIfDate(value.dateTime(fsp).withType(type));
      case STRING -> withoutClockIfDate(DateTimeParser.parse(text(value), type, fsp, context));
      case TIME -> {
        var today =
            DateTimes.onDayOf(context.now(), context.zone(), value.longValue(), value.timeDigits());
        yield DateTimes.round(DateTimes.convert(today, type, context), fsp, context.zone());
      }
      default -> throw JsonNumbers.truncated(type.name().toLowerCase(Locale.ROOT), value);
    };
  }

  private static DateTime withoutClockIfDate(DateTime time) {
    return time.isDate() ? time.date() : time;
  }

  /// Unlike a SQL string, a JSON string that is not a time gives zero and not NULL.
  private static long parseDuration(JsonValue value, int fsp, EvalContext context) {
    var parsed = DurationParser.parse(text(value), fsp, context);
    var problem = parsed.problem();
    if (problem != null) {
      context.onTruncation(problem);
    }
    return parsed.nanos();
  }

  private static String text(JsonValue string) {
    return new String(JsonStrings.unquote(string.content()), StandardCharsets.UTF_8);
  }

  private static int fsp(Call call) {
    return Math.clamp(call.type().decimals(), 0, DateTime.FSP_MAX);
  }
}
