package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.number.Reals;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.time.DateTimeParser;
import dev.cairn.coprocessor.time.DateTimes;
import dev.cairn.coprocessor.time.DurationParser;
import dev.cairn.coprocessor.time.NumericDates;
import dev.cairn.coprocessor.time.SqlMode;
import dev.cairn.coprocessor.time.TimeErrors;
import dev.cairn.coprocessor.time.TimeValues;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.function.BiFunction;
import kvproto.tipb.ScalarFuncSig;
import org.jspecify.annotations.Nullable;

/// The casts to DATE, DATETIME, TIMESTAMP and TIME, except those from JSON.
final class CastsToTime {
  private CastsToTime() {}

  static void register(FunctionTable table) {
    toDateTime(table, ScalarFuncSig.CastIntAsTime, EvalType.INT, CastsToTime::fromInteger);
    toDateTime(table, ScalarFuncSig.CastRealAsTime, EvalType.REAL, CastsToTime::fromReal);
    toDateTime(
        table,
        ScalarFuncSig.CastDecimalAsTime,
        EvalType.DECIMAL,
        (call, row) -> fromNumber(call, row.decimal(0).toFullString()));
    toDateTime(table, ScalarFuncSig.CastStringAsTime, EvalType.STRING, CastsToTime::fromString);
    table.add(ScalarFuncSig.CastTimeAsTime, CastsToTime::fromDateTime);
    table.add(ScalarFuncSig.CastDurationAsTime, CastsToTime::fromDuration);

    toDuration(
        table,
        ScalarFuncSig.CastIntAsDuration,
        EvalType.INT,
        (_, row) -> DurationParser.parse(row.integer(0)));
    toDuration(
        table,
        ScalarFuncSig.CastRealAsDuration,
        EvalType.REAL,
        (call, row) -> parseDuration(call, Reals.toPlainString(row.real(0))));
    toDuration(
        table,
        ScalarFuncSig.CastDecimalAsDuration,
        EvalType.DECIMAL,
        (call, row) -> parseDuration(call, row.decimal(0).toFullString()));
    toDuration(
        table,
        ScalarFuncSig.CastStringAsDuration,
        EvalType.STRING,
        (call, row) -> parseDuration(call, TimeArguments.text(row, 0)));
    table.add(
        ScalarFuncSig.CastTimeAsDuration,
        call ->
            call.expect(EvalType.DURATION, EvalType.DATETIME)
                .strict(row ->
                    row.setInteger(DateTimes.toDuration(row.dateTime(0), call.type().decimals()))));
    table.add(
        ScalarFuncSig.CastDurationAsDuration,
        call ->
            call.expect(EvalType.DURATION, EvalType.DURATION)
                .strict(row ->
                    row.setInteger(TimeValues.round(row.integer(0), call.type().decimals()))));
  }

  private static void toDateTime(
      FunctionTable table,
      ScalarFuncSig signature,
      EvalType from,
      BiFunction<Call, Row, DateTime> parser) {
    table.add(
        signature,
        unchecked -> {
          var call = unchecked.expect(EvalType.DATETIME, from);
          return call.strict(
              TimeArguments.reporting(
                  call, row -> row.setDateTime(fit(call, parser.apply(call, row)))));
        });
  }

  /// A cast to DATE drops the time of day.
  private static DateTime fit(Call call, DateTime time) {
    return call.type().code() == TypeCode.DATE ? time.date().as(time.type(), time.fsp()) : time;
  }

  private static DateTime fromInteger(Call call, Row row) {
    long number = row.integer(0);
    if (call.argumentType(0).code() == TypeCode.YEAR) {
      return number == 0 ? DateTime.ZERO.date() : DateTime.of((int) number, 0, 0, 0, 0, 0, 0);
    }
    return NumericDates.parse(number, call.type().code(), call.type().decimals(), call.context());
  }

  private static DateTime fromReal(Call call, Row row) {
    var number = Reals.toPlainString(row.real(0));
    return number.equals("0") ? DateTime.ZERO : fromNumber(call, number);
  }

  private static DateTime fromNumber(Call call, String number) {
    return NumericDates.parse(number, call.type().code(), call.type().decimals(), call.context());
  }

  private static DateTime fromString(Call call, Row row) {
    var type = call.type();
    var time =
        DateTimeParser.parse(
            TimeArguments.text(row, 0), type.code(), type.decimals(), call.context());
    if (time.isZero() && SqlMode.NO_ZERO_DATE.isOn(call.context())) {
      throw TimeErrors.incorrectDateTime(time.toString());
    }
    return time;
  }

  private static Expression fromDateTime(Call unchecked) {
    var call = unchecked.expect(EvalType.DATETIME, EvalType.DATETIME);
    return call.strict(row -> {
      var time = convert(call, row.dateTime(0));
      row.setDateTime(time == null ? null : fit(call, time));
    });
  }

  /// A TIME counts from the start of the current day. Its fraction is hidden, not rounded.
  private static Expression fromDuration(Call unchecked) {
    var call = unchecked.expect(EvalType.DATETIME, EvalType.DURATION);
    var now = call.context().now();
    var zone = call.context().zone();
    int fsp = call.type().decimals();
    return call.strict(
        row -> row.setDateTime(convert(call, DateTimes.onDayOf(now, zone, row.integer(0), fsp))));
  }

  private static @Nullable DateTime convert(Call call, DateTime time) {
    DateTime converted;
    try {
      converted = DateTimes.convert(time, call.type().code(), call.context());
    } catch (SqlException e) {
      TimeErrors.report(e, call.context());
      return null;
    }
    return DateTimes.round(converted, call.type().decimals(), call.context().zone());
  }

  private static void toDuration(
      FunctionTable table,
      ScalarFuncSig signature,
      EvalType from,
      BiFunction<Call, Row, DurationParser.Result> parser) {
    table.add(
        signature,
        unchecked -> {
          var call = unchecked.expect(EvalType.DURATION, from);
          return call.strict(row -> setDuration(call, row, parser.apply(call, row)));
        });
  }

  /// A string that is partly valid or out of range gives a value; such a number gives NULL.
  private static void setDuration(Call call, Row row, DurationParser.Result result) {
    var problem = result.problem();
    if (problem != null) {
      call.context().onTruncation(problem);
    }
    boolean isString = call.argumentType(0).evalType() == EvalType.STRING;
    if (problem == null || (isString && !result.isNull())) {
      row.setInteger(result.nanos());
    }
  }

  private static DurationParser.Result parseDuration(Call call, String text) {
    return DurationParser.parse(text, call.type().decimals(), call.context());
  }
}
