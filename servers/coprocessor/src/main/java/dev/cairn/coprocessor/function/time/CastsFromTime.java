package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.ScalarFunction;
import dev.cairn.coprocessor.function.cast.StringResults;
import dev.cairn.coprocessor.number.ResultTypes;
import dev.cairn.coprocessor.time.DateTimes;
import dev.cairn.coprocessor.time.NumericDates;
import dev.cairn.coprocessor.time.TimeValues;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.TypeCode;
import java.math.BigDecimal;
import kvproto.tipb.ScalarFuncSig;

/// The casts from DATE, DATETIME, TIMESTAMP and TIME to numbers and strings.
final class CastsFromTime {
  private CastsFromTime() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.CastTimeAsInt, CastsFromTime::dateTimeToInteger);
    table.add(ScalarFuncSig.CastTimeAsReal, toReal(EvalType.DATETIME));
    table.add(ScalarFuncSig.CastTimeAsDecimal, toDecimal(EvalType.DATETIME));
    table.add(ScalarFuncSig.CastTimeAsString, toText(EvalType.DATETIME));
    table.add(ScalarFuncSig.CastDurationAsInt, CastsFromTime::durationToInteger);
    table.add(ScalarFuncSig.CastDurationAsReal, toReal(EvalType.DURATION));
    table.add(ScalarFuncSig.CastDurationAsDecimal, toDecimal(EvalType.DURATION));
    table.add(ScalarFuncSig.CastDurationAsString, toText(EvalType.DURATION));
  }

  private static Expression dateTimeToInteger(Call call) {
    var zone = call.context().zone();
    return call.expect(EvalType.INT, EvalType.DATETIME)
        .strict(
            row -> row.setInteger(NumericDates.toLong(DateTimes.round(row.dateTime(0), 0, zone))));
  }

  /// As a YEAR, a TIME counts from the start of the current day.
  private static Expression durationToInteger(Call unchecked) {
    var call = unchecked.expect(EvalType.INT, EvalType.DURATION);
    if (call.type().code() == TypeCode.YEAR) {
      var now = call.context().now();
      var zone = call.context().zone();
      return call.strict(
          row -> row.setInteger(DateTimes.onDayOf(now, zone, row.integer(0), 0).year()));
    }
    return call.strict(
        row -> row.setInteger(TimeValues.toLong(TimeValues.round(row.integer(0), 0))));
  }

  private static ScalarFunction toReal(EvalType from) {
    return call ->
        call.expect(EvalType.REAL, from)
            .strict(row -> row.setReal(number(call, row).doubleValue()));
  }

  private static ScalarFunction toDecimal(EvalType from) {
    return call ->
        call.expect(EvalType.DECIMAL, from)
            .strict(row ->
                row.setDecimal(
                    ResultTypes.fit(Decimal.of(number(call, row)), call.type(), call.context())));
  }

  private static ScalarFunction toText(EvalType from) {
    return call ->
        call.expect(EvalType.STRING, from)
            .strict(row -> {
              var text =
                  from == EvalType.DATETIME
                      ? row.dateTime(0).toString()
                      : TimeValues.format(row.integer(0), call.argumentType(0).decimals());
              StringResults.set(row, text, call);
            });
  }

  private static BigDecimal number(Call call, Row row) {
    var type = call.argumentType(0);
    return type.evalType() == EvalType.DATETIME
        ? NumericDates.toNumber(row.dateTime(0))
        : TimeValues.toNumber(row.integer(0), type.decimals());
  }
}
