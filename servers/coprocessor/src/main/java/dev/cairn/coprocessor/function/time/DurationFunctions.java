package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.LenientArgument;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.ScalarFunction;
import dev.cairn.coprocessor.number.Reals;
import dev.cairn.coprocessor.time.DurationParser;
import dev.cairn.coprocessor.time.TimeValues;
import dev.cairn.coprocessor.type.EvalType;
import java.util.Locale;
import java.util.function.LongToIntFunction;
import kvproto.tipb.ScalarFuncSig;

/// The functions that take TIME values apart and build them.
final class DurationFunctions {
  private DurationFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.Hour, field(TimeValues::hour));
    table.add(ScalarFuncSig.Minute, field(TimeValues::minute));
    table.add(ScalarFuncSig.Second, field(TimeValues::second));
    table.add(ScalarFuncSig.MicroSecond, field(TimeValues::microsecond));
    table.add(
        ScalarFuncSig.TimeToSec,
        call ->
            call.expect(EvalType.INT, EvalType.DURATION)
                .strict(row -> row.setInteger(row.integer(0) / TimeValues.SECOND)));
    table.add(
        ScalarFuncSig.MakeTime,
        call ->
            call.expect(EvalType.DURATION, EvalType.INT, EvalType.INT, EvalType.REAL)
                .checkingEarly(
                    1, row -> !row.isNull(0) && row.integer(0) >= 0 && row.integer(0) < 60)
                .eager(row -> makeTime(call, row)));
  }

  private static ScalarFunction field(LongToIntFunction field) {
    return call ->
        LenientArgument.wrap(
                call.expect(EvalType.INT, EvalType.DURATION), LenientArgument.Substitute.NONE)
            .strict(row -> row.setInteger(field.applyAsInt(row.integer(0))));
  }

  private static void makeTime(Call call, Row row) {
    boolean isHuge = call.argumentType(0).isUnsigned() && row.integer(0) < 0;
    long hour = isHuge ? Long.MAX_VALUE : row.integer(0);
    long minute = row.integer(1);
    double second = row.real(2);
    if (minute < 0 || minute >= 60 || second < 0 || second >= 60) {
      return;
    }
    long limited = Math.clamp(hour, -TimeValues.HOURS_MAX, TimeValues.HOURS_MAX);
    if (limited != hour
        || (Math.abs(hour) == TimeValues.HOURS_MAX && minute == 59 && second > 59)) {
      row.setInteger(Long.signum(hour) * TimeValues.MAX);
      return;
    }
    // TiDB goes through text, so seconds that it prints with an exponent are an error.
    var text =
        String.format(Locale.ROOT, "%02d:%02d:%s", hour, minute, Reals.toGeneralString(second));
    var result = DurationParser.parse(text, call.type().decimals(), call.context());
    var problem = result.problem();
    if (problem != null) {
      throw problem;
    }
    row.setInteger(result.nanos());
  }
}
