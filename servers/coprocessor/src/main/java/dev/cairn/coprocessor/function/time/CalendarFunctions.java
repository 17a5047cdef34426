package dev.cairn.coprocessor.function.time;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.ScalarFunction;
import dev.cairn.coprocessor.time.DateFormatter;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.time.DateTimes;
import dev.cairn.coprocessor.time.DayNumbers;
import dev.cairn.coprocessor.time.NumericDates;
import dev.cairn.coprocessor.time.SqlMode;
import dev.cairn.coprocessor.time.TimeErrors;
import dev.cairn.coprocessor.time.Week;
import dev.cairn.coprocessor.type.EvalType;
import java.nio.charset.StandardCharsets;
import java.util.function.ToIntFunction;
import kvproto.tipb.ScalarFuncSig;

/// The functions that take dates apart, build them, compare them and format them.
final class CalendarFunctions {
  private static final int YEAR_MAX = 9999;

  private CalendarFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.Year, field(DateTime::year));
    table.add(ScalarFuncSig.Month, field(DateTime::month));
    table.add(ScalarFuncSig.DayOfMonth, field(DateTime::day));
    table.add(ScalarFuncSig.DayOfWeek, ofDay(time -> DayNumbers.weekday(time) + 1));
    table.add(ScalarFuncSig.DayOfYear, ofDay(DayNumbers::dayOfYear));
    table.add(ScalarFuncSig.WeekWithMode, CalendarFunctions::weekWithMode);
    // TiDB does not send default_week_format.
    table.add(ScalarFuncSig.WeekWithoutMode, week(0));
    table.add(ScalarFuncSig.WeekOfYear, week(Week.ISO));
    table.add(ScalarFuncSig.MonthName, CalendarFunctions::monthName);
    table.add(ScalarFuncSig.Date, CalendarFunctions::date);
    table.add(ScalarFuncSig.DateFormatSig, CalendarFunctions::dateFormat);
    table.add(ScalarFuncSig.DateDiff, CalendarFunctions::dateDiff);
    table.add(ScalarFuncSig.TimestampDiff, CalendarFunctions::timestampDiff);
    table.add(ScalarFuncSig.MakeDate, CalendarFunctions::makeDate);
    table.add(
        ScalarFuncSig.FromDays,
        call ->
            call.expect(EvalType.DATETIME, EvalType.INT)
                .strict(row -> row.setDateTime(DayNumbers.toDate(row.integer(0)))));
  }

  private static ScalarFunction field(ToIntFunction<DateTime> field) {
    return call ->
        call.expect(EvalType.INT, EvalType.DATETIME)
            .strict(row -> row.setInteger(field.applyAsInt(row.dateTime(0))));
  }

  private static ScalarFunction ofDay(ToIntFunction<DateTime> function) {
    return call ->
        call.expect(EvalType.INT, EvalType.DATETIME)
            .strict(row -> {
              if (checkDay(call, row.dateTime(0))) {
                row.setInteger(function.applyAsInt(row.dateTime(0)));
              }
            });
  }

  private static ScalarFunction week(int mode) {
    return call ->
        call.expect(EvalType.INT, EvalType.DATETIME).strict(row -> setWeek(call, row, mode));
  }

  private static Expression weekWithMode(Call call) {
    return call.expect(EvalType.INT, EvalType.DATETIME, EvalType.INT)
        .checkingEarly(0, row -> !row.isNull(0) && checkDay(call, row.dateTime(0)))
        .withLaterNulls(row -> {
          if (!row.isNull(0)) {
            setWeek(call, row, row.isNull(1) ? 0 : row.integer(1));
          }
        });
  }

  /// A zero month or day is week 0 in TiDB's vectorized code, and invalid in its row code.
  private static void setWeek(Call call, Row row, long mode) {
    var time = row.dateTime(0);
    if (call.neverVectorized() ? time.hasZeroMonthOrDay() : time.isZero()) {
      reject(call, time);
    } else {
      row.setInteger(time.hasZeroMonthOrDay() ? 0 : Week.of(time, mode).number());
    }
  }

  private static Expression monthName(Call call) {
    return call.expect(EvalType.STRING, EvalType.DATETIME)
        .strict(row -> {
          var time = row.dateTime(0);
          if (time.isZero() && SqlMode.NO_ZERO_DATE.isOn(call.context())) {
            reject(call, time);
          } else if (time.month() != 0) {
            row.setBytes(DateFormatter.monthName(time).getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  private static Expression date(Call call) {
    return call.expect(EvalType.DATETIME, EvalType.DATETIME)
        .strict(row -> {
          var time = row.dateTime(0);
          var mode = time.isZero() ? SqlMode.NO_ZERO_DATE : SqlMode.NO_ZERO_IN_DATE;
          if (time.hasZeroMonthOrDay() && mode.isOn(call.context())) {
            reject(call, time);
          } else {
            row.setDateTime(time.date());
          }
        });
  }

  private static Expression dateFormat(Call call) {
    return call.expect(EvalType.STRING, EvalType.DATETIME, EvalType.STRING)
        .eager(row -> {
          var time = row.dateTime(0);
          var pattern = row.bytes(1);
          // Two special cases of TiDB: the pattern 0, and no warning for the number 0.
          boolean isZeroNumber = time.fsp() == 0 && NumericDates.toLong(time) == 0;
          if (pattern.length == 1 && pattern[0] == '0') {
            row.setArgument(1);
          } else if (!isZeroNumber && checkDay(call, time)) {
            TimeArguments.setFormatted(row, time, 1);
          }
        });
  }

  private static Expression dateDiff(Call call) {
    return call.expect(EvalType.INT, EvalType.DATETIME, EvalType.DATETIME)
        .eager(row -> {
          if (checkDays(call, row.dateTime(0), row.dateTime(1))) {
            row.setInteger(DayNumbers.of(row.dateTime(0)) - DayNumbers.of(row.dateTime(1)));
          }
        });
  }

  private static Expression timestampDiff(Call unchecked) {
    var call =
        unchecked.expect(EvalType.INT, EvalType.STRING, EvalType.DATETIME, EvalType.DATETIME);
    var unit = TimeArguments.unit(call, 0);
    if (unit.isCompound()) {
      throw RequestException.malformed("TIMESTAMPDIFF cannot take the unit " + unit);
    }
    return call.eager(row -> {
      if (checkDays(call, row.dateTime(1), row.dateTime(2))) {
        row.setInteger(unit.between(row.dateTime(1), row.dateTime(2)));
      }
    });
  }

  private static Expression makeDate(Call call) {
    return call.expect(EvalType.DATETIME, EvalType.INT, EvalType.INT)
        .eager(row -> {
          long year = row.integer(0);
          long day = row.integer(1);
          if (year < 0 || year > YEAR_MAX || day <= 0) {
            return;
          }
          var date =
              DayNumbers.toDate(DayNumbers.firstOf((int) DateTimes.fullYear(year)) + day - 1);
          row.setDateTime(date.isZero() || date.year() > YEAR_MAX ? null : date);
        });
  }

  /// Whether `time` has a month and a day; reports it if not.
  private static boolean checkDay(Call call, DateTime time) {
    if (time.hasZeroMonthOrDay()) {
      reject(call, time);
    }
    return !time.hasZeroMonthOrDay();
  }

  private static boolean checkDays(Call call, DateTime first, DateTime second) {
    boolean firstHasDay = checkDay(call, first);
    return checkDay(call, second) && firstHasDay;
  }

  private static void reject(Call call, DateTime time) {
    call.context().onTruncation(TimeErrors.incorrectDateTime(time.toString()));
  }
}
