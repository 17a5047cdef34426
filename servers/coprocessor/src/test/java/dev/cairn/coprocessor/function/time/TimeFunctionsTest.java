package dev.cairn.coprocessor.function.time;

import static dev.cairn.coprocessor.function.Calls.decimal;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.real;
import static dev.cairn.coprocessor.function.Calls.text;
import static dev.cairn.coprocessor.function.time.TimeCalls.date;
import static dev.cairn.coprocessor.function.time.TimeCalls.dateTime;
import static dev.cairn.coprocessor.function.time.TimeCalls.dateTimeType;
import static dev.cairn.coprocessor.function.time.TimeCalls.inZone;
import static dev.cairn.coprocessor.function.time.TimeCalls.time;
import static dev.cairn.coprocessor.function.time.TimeCalls.timeType;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.function.Functions;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeFunctionsTest {
  private final Calls calls = new Calls();

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "2, 52", "3, 1", "4, 1", "5, 0", "6, 1", "7, 52"})
  void theModeNumbersTheWeekOfAWednesdayNewYear(int mode, String week) {
    assertThat(calls.call(ScalarFuncSig.WeekWithMode, Calls.INT, date("2020-01-01"), integer(mode)))
        .isEqualTo(week);
  }

  @Test
  void aDateIsFormatted() {
    assertThat(
            calls.call(
                ScalarFuncSig.DateFormatSig,
                Calls.TEXT,
                dateTime("2021-01-02 00:04:05.06"),
                text("%W %D %b %y, %r %f, day %j, week %x-%v, 100%% %q%")))
        .isEqualTo("Saturday 2nd Jan 21, 12:04:05 AM 060000, day 002, week 2020-53, 100% q");
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, NULL"})
  void aDateWithoutADayIsInWeekZeroOnlyInVectorizedCode(boolean neverVectorized, String week) {
    var call =
        new Call(
            ScalarFuncSig.WeekOfYear,
            Calls.INT,
            List.of(date("2024-02-00")),
            ByteString.EMPTY,
            calls.context(),
            false,
            neverVectorized);

    assertThat(Calls.show(Calls.INT, Calls.evaluate(Functions.TABLE.compile(call)), 0))
        .isEqualTo(week);
  }

  @Test
  void aDateWithoutADayHasAMonthButNoWeekday() {
    assertThat(calls.call(ScalarFuncSig.MonthName, Calls.TEXT, date("2024-05-00")))
        .isEqualTo("May");
    assertThat(calls.call(ScalarFuncSig.DayOfWeek, Calls.INT, date("2024-05-00")))
        .isEqualTo("NULL");
    assertThat(calls.warningCodes()).containsExactly(1292);
  }

  @ParameterizedTest
  @CsvSource({"YEAR, 0", "QUARTER, -3", "MONTH, -11", "WEEK, -52", "DAY, -365", "HOUR, -8783"})
  void aDifferenceCountsWholeUnits(String unit, String expected) {
    assertThat(
            calls.call(
                ScalarFuncSig.TimestampDiff,
                Calls.INT,
                text(unit),
                dateTime("2024-03-01 00:00:00"),
                dateTime("2023-03-01 00:00:00.1")))
        .isEqualTo(expected);
  }

  @Test
  void datesAndTimesAreBuiltFromNumbers() {
    var date = SqlType.of(TypeCode.DATE);

    assertThat(calls.call(ScalarFuncSig.MakeDate, date, integer(24), integer(367)))
        .isEqualTo("2025-01-01");
    assertThat(calls.call(ScalarFuncSig.FromDays, date, integer(366))).isEqualTo("0001-01-01");
    assertThat(calls.call(ScalarFuncSig.MakeTime, timeType(1), integer(-5), integer(6), real(7.25)))
        .isEqualTo("-05:06:07.3");
    assertThat(calls.call(ScalarFuncSig.MakeTime, timeType(0), integer(900), integer(0), real(0)))
        .isEqualTo("838:59:59");
  }

  @Test
  void unixTimeFollowsTheZone() {
    var berlin = inZone("Europe/Berlin");
    var skipped = dateTime("2021-03-28 02:30:00");

    assertThat(berlin.call(ScalarFuncSig.UnixTimestampInt, Calls.INT, skipped))
        .isEqualTo("1616893200");
    assertThat(
            berlin.call(ScalarFuncSig.FromUnixTime1Arg, dateTimeType(0), decimal("1616893199.5")))
        .isEqualTo("2021-03-28 03:00:00");
    assertThat(berlin.call(ScalarFuncSig.FromUnixTime1Arg, dateTimeType(0), decimal("-1")))
        .isEqualTo("NULL");
  }

  @Test
  void theCurrentTimeComesFromTheClock() {
    var berlin = inZone("Europe/Berlin");

    assertThat(berlin.call(ScalarFuncSig.SysDateWithFsp, dateTimeType(2), integer(2)))
        .isEqualTo("2024-03-01 00:30:00.13");
    assertThat(berlin.call(ScalarFuncSig.CastDurationAsTime, dateTimeType(0), time("-1:00:00")))
        .isEqualTo("2024-02-29 23:00:00");
  }

  @Test
  void hourAndUnixTimestampTolerateAnInvalidArgumentInStrictMode() {
    var strict = Calls.strict();
    var time = strict.compile(ScalarFuncSig.CastStringAsDuration, timeType(0), text("noon"));
    var date = strict.compile(ScalarFuncSig.CastStringAsTime, dateTimeType(0), text("today"));

    assertThat(strict.call(ScalarFuncSig.Hour, Calls.INT, time)).isEqualTo("NULL");
    assertThat(strict.call(ScalarFuncSig.UnixTimestampInt, Calls.INT, date)).isEqualTo("0");
    assertThatThrownBy(() -> strict.call(ScalarFuncSig.TimeToSec, Calls.INT, time))
        .isInstanceOf(SqlException.class);
  }
}
