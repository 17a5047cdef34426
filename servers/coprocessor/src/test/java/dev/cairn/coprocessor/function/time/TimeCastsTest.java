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

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.function.Calls;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeCastsTest {
  private final Calls calls = new Calls();

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          2024-2-9 1:2:3.456,          2024-02-09 01:02:03.46, 0
          69/12/31,                    2069-12-31 00:00:00.00, 0
          700101,                      1970-01-01 00:00:00.00, 0
          2024.02.09,                  2024-02-09 00:00:00.00, 0
          20240209.1011,               2024-02-09 10:11:00.00, 0
          20241231235959.999,          2025-01-01 00:00:00.00, 0
          2024-02-09T10:00:00+05:30,   2024-02-09 04:30:00.00, 0
          2024-02-09 10-11,            2024-02-09 10:11:00.00, 0
          2024-00-09,                  2024-00-09 00:00:00.00, 0
          0-0-0,                       0000-00-00 00:00:00.00, 0
          2024-02-09 10:11:12.5 hours, 2024-02-09 10:11:12.50, 1
          2023-02-29,                  NULL,                   1
          2024-02-09 24:00:00,         NULL,                   1
          2024-02-09 10:00:00+14:01,   NULL,                   1
          2024-02-09x,                 NULL,                   1
          9999-12-31 23:59:59.999,     NULL,                   1
          '',                          NULL,                   1
          """)
  void textBecomesADateTime(String input, String expected, int warnings) {
    assertThat(calls.call(ScalarFuncSig.CastStringAsTime, dateTimeType(2), text(input)))
        .isEqualTo(expected);
    assertThat(calls.warningCodes()).hasSize(warnings);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          1:2,                   01:02:00.0,   0
          -2 3:04:05.06,         -51:04:05.1,  0
          10203,                 01:02:03.0,   0
          10:59:59.96,           11:00:00.0,   0
          2024-02-09 10:11:12.5, 10:11:12.5,   0
          -900:00:00,            -838:59:59.0, 1
          1:02:03x,              01:02:03.0,   1
          1:60,                  NULL,         1
          noon,                  NULL,         1
          """)
  void textBecomesATime(String input, String expected, int warnings) {
    assertThat(calls.call(ScalarFuncSig.CastStringAsDuration, timeType(1), text(input)))
        .isEqualTo(expected);
    assertThat(calls.warningCodes()).hasSize(warnings);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          0,              0000-00-00 00:00:00, 00:00:00
          101,            2000-01-01 00:00:00, 00:01:01
          -101,           NULL,                -00:01:01
          691232,         NULL,                69:12:32
          991231,         1999-12-31 00:00:00, 99:12:31
          20240209,       2024-02-09 00:00:00, NULL
          240209101112,   2024-02-09 10:11:12, 10:11:12
          20240209106012, NULL,                NULL
          """)
  void anIntegerIsReadByItsDigits(long number, String dateTime, String time) {
    assertThat(calls.call(ScalarFuncSig.CastIntAsTime, dateTimeType(0), integer(number)))
        .isEqualTo(dateTime);
    assertThat(calls.call(ScalarFuncSig.CastIntAsDuration, timeType(0), integer(number)))
        .isEqualTo(time);
  }

  @Test
  void onlyANumberWithSecondsKeepsItsFraction() {
    assertThat(calls.call(ScalarFuncSig.CastDecimalAsTime, dateTimeType(1), decimal("20240209.5")))
        .isEqualTo("2024-02-09 00:00:00.0");
    assertThat(calls.call(ScalarFuncSig.CastRealAsTime, dateTimeType(1), real(240209101112.25)))
        .isEqualTo("2024-02-09 10:11:12.3");
  }

  @Test
  void strictModeRefusesAnInvalidDate() {
    assertThatThrownBy(() ->
            Calls.strict()
                .call(ScalarFuncSig.CastStringAsTime, dateTimeType(0), text("2024-00-09")))
        .isInstanceOf(SqlException.class)
        .hasMessage("Incorrect datetime value: '2024-00-09'");
  }

  @Test
  void roundingCarriesAcrossADaylightSavingGap() {
    assertThat(
            inZone("America/New_York")
                .call(
                    ScalarFuncSig.CastTimeAsTime,
                    dateTimeType(0),
                    dateTime("2021-03-14 01:59:59.5")))
        .isEqualTo("2021-03-14 03:00:00");
  }

  @Test
  void datesAndTimesBecomeNumbers() {
    assertThat(calls.call(ScalarFuncSig.CastTimeAsInt, Calls.INT, date("2024-02-09")))
        .isEqualTo("20240209");
    assertThat(
            calls.call(ScalarFuncSig.CastTimeAsInt, Calls.INT, dateTime("2024-02-29 23:59:59.5")))
        .isEqualTo("20240301000000");
    assertThat(calls.call(ScalarFuncSig.CastDurationAsDecimal, Calls.DECIMAL, time("-1:02:03.50")))
        .isEqualTo("-10203.50");
    assertThat(calls.call(ScalarFuncSig.CastDurationAsInt, Calls.INT, time("-0:00:01.5")))
        .isEqualTo("-1");
  }
}
