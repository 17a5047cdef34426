package dev.cairn.coprocessor.function.json;

import static dev.cairn.coprocessor.function.json.JsonFunctionsTest.JSON;
import static dev.cairn.coprocessor.function.json.JsonFunctionsTest.json;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonCastsTest {
  private static final SqlType DATETIME = SqlType.of(TypeCode.DATETIME).withSize(21, 1);
  private static final SqlType TIME = SqlType.of(TypeCode.TIME).withSize(12, 1);

  private final Calls calls = new Calls();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Int      | true                     | 1                     | ''
          Int      | null                     | 0                     | 1292
          Int      | 2.5                      | 2                     | ''
          Int      | "2.5"                    | 3                     | ''
          Int      | "-95e-1x"                | -10                   | 1292
          Int      | " -1"                    | 0                     | 1690
          Int      | "0e30"                   | -1                    | 1690
          Int      | 18446744073709551615     | 9223372036854775807   | 1690
          Real     | "1.5x"                   | 1.5                   | 1292
          Real     | [1]                      | 0                     | 1292
          Decimal  | 1.25                     | 1.3                   | 1292
          Decimal  | "1x"                     | 1.0                   | 1265
          Decimal  | 1e9                      | 999.9                 | 1690
          String   | [1,2]                    | [1, 2                 | 1406
          Time     | "2024-02-29 23:59:59.96" | 2024-03-01 00:00:00.0 | ''
          Time     | "2023-02-29"             | NULL                  | 1292
          Time     | 20240229                 | NULL                  | 1292
          Duration | "1:02:03.45"             | 01:02:03.5            | ''
          Duration | "x"                      | 00:00:00.0            | 1292
          Duration | 1                        | NULL                  | 1292
          """)
  void aDocumentIsConvertedWithWarnings(
      String target, String document, String expected, String warnings) {
    var type =
        switch (target) {
          case "Int" -> Calls.INT;
          case "Real" -> Calls.REAL;
          case "Decimal" -> Calls.DECIMAL.withSize(4, 1);
          case "String" -> Calls.TEXT.withSize(5, 0);
          case "Time" -> DATETIME;
          default -> TIME;
        };
    assertThat(calls.call(ScalarFuncSig.valueOf("CastJsonAs" + target), type, json(document)))
        .isEqualTo(expected);
    assertThat(calls.warningCodes().stream().map(String::valueOf).collect(joining(" ")))
        .isEqualTo(warnings);
  }

  @Test
  void aTruncationIsAnErrorInStrictMode() {
    assertThatThrownBy(
            () -> Calls.strict().call(ScalarFuncSig.CastJsonAsInt, Calls.INT, json("{}")))
        .hasMessage("Truncated incorrect INTEGER value: '{}'");
  }

  @Test
  void aWarningShowsOnlyTheStartOfALongDocument() {
    calls.call(ScalarFuncSig.CastJsonAsInt, Calls.INT, json("[\"" + "😀".repeat(200) + "\"]"));
    assertThat(calls.context().warnings().getFirst())
        .hasMessage("Truncated incorrect INTEGER value: '[\"" + "😀".repeat(126) + "'");
  }

  @Test
  void aStringIsParsedQuotedOrKeptAsBytes() {
    var cast = ScalarFuncSig.CastStringAsJson;
    var parsed = JSON.withFlags(SqlType.PARSE_TO_JSON_FLAG);
    var padded = Calls.bytes(SqlType.of(TypeCode.STRING).withSize(3, 0), new byte[] {'1'});
    assertThat(calls.call(cast, parsed, Calls.text("[1,2]"))).isEqualTo("[1, 2]");
    assertThat(calls.call(cast, JSON, Calls.text("[1,2]"))).isEqualTo("\"[1,2]\"");
    assertThat(calls.call(cast, parsed, padded)).isEqualTo("\"base64:type254:MQAA\"");
  }

  @Test
  void aNumberKeepsItsKind() {
    var condition =
        new Constant(Calls.INT.withFlags(SqlType.BOOLEAN_FLAG), column -> column.setLong(0, 1));
    assertThat(calls.call(ScalarFuncSig.CastIntAsJson, JSON, condition)).isEqualTo("true");
    assertThat(calls.call(ScalarFuncSig.CastIntAsJson, JSON, Calls.unsigned(-1)))
        .isEqualTo("18446744073709551615");
    assertThat(calls.call(ScalarFuncSig.CastDecimalAsJson, JSON, Calls.decimal("3.00")))
        .isEqualTo("3.0");
  }

  @Test
  void aTemporalValueIsCutAndNotRounded() {
    var time = DateTime.of(2024, 2, 29, 1, 2, 3, 990_000).withFsp(2);
    var document =
        calls.compile(
            ScalarFuncSig.CastTimeAsJson,
            JSON,
            new Constant(DATETIME, column -> column.setDateTime(0, time)));
    assertThat(calls.call(ScalarFuncSig.CastJsonAsTime, DATETIME, document))
        .isEqualTo("2024-02-29 01:02:03.9");
    assertThat(calls.call(ScalarFuncSig.CastJsonAsDuration, TIME, document))
        .isEqualTo("01:02:03.9");
  }
}
