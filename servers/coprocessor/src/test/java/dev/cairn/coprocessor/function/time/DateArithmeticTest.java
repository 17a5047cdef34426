package dev.cairn.coprocessor.function.time;

import static dev.cairn.coprocessor.function.Calls.decimal;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.text;
import static dev.cairn.coprocessor.function.time.TimeCalls.date;
import static dev.cairn.coprocessor.function.time.TimeCalls.dateTime;
import static dev.cairn.coprocessor.function.time.TimeCalls.dateTimeType;
import static dev.cairn.coprocessor.function.time.TimeCalls.time;
import static dev.cairn.coprocessor.function.time.TimeCalls.timeType;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.function.Functions;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DateArithmeticTest {
  private final Calls calls = new Calls();

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          1,          MICROSECOND,        2024-01-31 00:00:00.000001
          -1.5,       SECOND,             2024-01-30 23:59:58.500000
          61,         MINUTE,             2024-01-31 01:01:00
          25,         HOUR,               2024-02-01 01:00:00
          30,         DAY,                2024-03-01
          -1,         WEEK,               2024-01-24
          1,          MONTH,              2024-02-29
          1,          QUARTER,            2024-04-30
          -2024,      YEAR,               0000-00-00
          1.2,        SECOND_MICROSECOND, 2024-01-31 00:00:01.200000
          1:2.3,      MINUTE_MICROSECOND, 2024-01-31 00:01:02.300000
          1:2,        MINUTE_SECOND,      2024-01-31 00:01:02
          1:2:3.4,    HOUR_MICROSECOND,   2024-01-31 01:02:03.400000
          2:3,        HOUR_SECOND,        2024-01-31 00:02:03
          -1:30,      HOUR_MINUTE,        2024-01-30 22:30:00
          1 2:3:4.5,  DAY_MICROSECOND,    2024-02-01 02:03:04.500000
          1 2:3:4,    DAY_SECOND,         2024-02-01 02:03:04
          1 2:3,      DAY_MINUTE,         2024-02-01 02:03:00
          1 2,        DAY_HOUR,           2024-02-01 02:00:00
          1-1,        YEAR_MONTH,         2025-02-28
          """)
  void everyUnitMovesADate(String interval, String unit, String expected) {
    assertThat(addToText("2024-01-31", interval, unit)).isEqualTo(expected);
    assertThat(calls.warningCodes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          9999-12-31, 1,                    DAY,        NULL,       1441
          2024-00-10, 1,                    DAY,        NULL,       1292
          2024-01-31, 2 days,               DAY,        2024-02-02, 1292
          2024-01-31, 1-2-3,                YEAR_MONTH, 2024-01-31, 1292
          2024-01-31, 9223372036854775807,  YEAR,       NULL,       1441
          """)
  void invalidInputWarns(String date, String interval, String unit, String expected, int code) {
    assertThat(addToText(date, interval, unit)).isEqualTo(expected);
    assertThat(calls.warningCodes()).containsExactly(code);
  }

  @Test
  void aDecimalIntervalIsRoundedUnlessItsUnitIsCompound() {
    var start = dateTime("2024-03-10 12:00:00");
    var signature = ScalarFuncSig.SubDateDatetimeDecimal;

    assertThat(calls.call(signature, dateTimeType(0), start, decimal("1.50"), text("DAY")))
        .isEqualTo("2024-03-08 12:00:00");
    assertThat(calls.call(signature, dateTimeType(0), start, decimal("1.50"), text("HOUR_MINUTE")))
        .isEqualTo("2024-03-10 10:10:00");
  }

  @Test
  void aTimeMovesByAnIntervalWithinItsRange() {
    var signature = ScalarFuncSig.SubDateDurationInt;

    assertThat(calls.call(signature, timeType(0), time("1:00:00"), integer(90), text("MINUTE")))
        .isEqualTo("-00:30:00");
    assertThat(calls.call(signature, timeType(0), time("1:00:00"), integer(839), text("HOUR")))
        .isEqualTo("NULL");
    assertThat(calls.warningCodes()).containsExactly(1441);
  }

  @Test
  void theLeastIntegerLeavesATimeAsItIs() {
    assertThat(
            calls.call(
                ScalarFuncSig.AddDateDurationInt,
                timeType(0),
                time("1:00:00"),
                integer(Long.MIN_VALUE),
                text("HOUR")))
        .isEqualTo("01:00:00");
  }

  @Test
  void theLeastCountOfSecondsMovesATimeByItsFraction() {
    var seconds = decimal("-9223372036854775808.5");

    assertThat(
            calls.call(
                ScalarFuncSig.AddDateDurationDecimal,
                timeType(6),
                time("-1:00:00"),
                seconds,
                text("SECOND")))
        .isEqualTo("-01:00:00.500000");
  }

  @ParameterizedTest
  @ValueSource(doubles = {Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, Double.NaN})
  void anIntervalThatIsNotFiniteCountsAsZeroWithAWarning(double value) {
    var start = date("2000-01-01");
    for (int decimals : new int[] {SqlType.UNSPECIFIED, 2}) {
      var type = Calls.REAL.withSize(SqlType.UNSPECIFIED, decimals);
      var interval = new Constant(type, column -> column.setDouble(0, value));

      assertThat(
              calls.call(
                  ScalarFuncSig.SubDateDatetimeReal,
                  dateTimeType(0),
                  start,
                  interval,
                  text("MINUTE")))
          .isEqualTo("2000-01-01 00:00:00");
    }
    assertThat(calls.warningCodes()).containsExactly(1292, 1292);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          2024-02-29 x,                 strconv.Atoi: parsing "x": invalid syntax
          2024-01-31x,                  strconv.Atoi: parsing "31x": invalid syntax
          2024-01-99999999999999999999, strconv.Atoi: parsing "99999999999999999999": value out of range
          240131x,                      expected integer
          """)
  void anUnreadableFieldFailsEvenASelect(String date, String message) {
    assertThatThrownBy(() -> addToText(date, "1", "DAY"))
        .isInstanceOf(SqlException.class)
        .hasMessage(message);
  }

  @ParameterizedTest
  @CsvSource({"false, Truncated incorrect DECIMAL value", "true, no date"})
  void theIntervalIsReadBeforeTheDateExceptRowByRow(boolean rowByRow, String message) {
    var context = Calls.strict().context();
    var date =
        new Call(ScalarFuncSig.Unspecified, Calls.TEXT, List.of(), ByteString.EMPTY, context)
            .strict(_ -> {
              throw new SqlException(1411, "no date");
            });
    var arguments = List.of(date, text("1x"), text("MINUTE"));
    var call =
        new Call(
            ScalarFuncSig.SubDateStringString,
            Calls.TEXT,
            arguments,
            ByteString.EMPTY,
            context,
            rowByRow,
            rowByRow);

    assertThatThrownBy(() -> Calls.evaluate(Functions.TABLE.compile(call)))
        .hasMessageContaining(message);
  }

  @Test
  void aDayThatTheZoneSkippedIsReachedWithAWarning() {
    var samoa = TimeCalls.inZone("Pacific/Apia");
    var start = dateTime("2011-12-29 12:00:00");

    assertThat(
            samoa.call(
                ScalarFuncSig.AddDateDatetimeInt, dateTimeType(0), start, integer(1), text("DAY")))
        .isEqualTo("2011-12-30 12:00:00");
    assertThat(samoa.warningCodes()).containsExactly(1292);
  }

  @Test
  void anUnknownUnitIsRefused() {
    assertThatThrownBy(() -> addToText("2024-01-31", "1", "FORTNIGHT"))
        .isInstanceOf(RequestException.class)
        .hasMessageContaining("FORTNIGHT");
  }

  private String addToText(String date, String interval, String unit) {
    return calls.call(
        ScalarFuncSig.AddDateStringString, Calls.TEXT, text(date), text(interval), text(unit));
  }
}
