package dev.cairn.coprocessor.function;

import static dev.cairn.coprocessor.function.Calls.BINARY;
import static dev.cairn.coprocessor.function.Calls.DECIMAL;
import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.REAL;
import static dev.cairn.coprocessor.function.Calls.TEXT;
import static dev.cairn.coprocessor.function.Calls.UNSIGNED;
import static dev.cairn.coprocessor.function.Calls.bytes;
import static dev.cairn.coprocessor.function.Calls.decimal;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.real;
import static dev.cairn.coprocessor.function.Calls.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.FieldType;
import kvproto.tipb.InUnionMetadata;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NumericCastTest {
  private final Calls calls = new Calls();

  @ParameterizedTest
  @CsvSource({
    "' 1.5e2 ', 150, 0",
    "'', 0, 0",
    "1e, 1, 0",
    "-.5x, -0.5, 1",
    "1e+, 1, 1",
    "1d, 1, 1",
    "NaN, 0, 1",
    "1e999, 1.7976931348623157e+308, 1"
  })
  void aStringBecomesTheDoubleAtItsStart(String text, String value, int warnings) {
    assertThat(calls.call(ScalarFuncSig.CastStringAsReal, REAL, text(text))).isEqualTo(value);
    assertThat(calls.warningCodes()).hasSize(warnings);
  }

  @ParameterizedTest
  @CsvSource({
    "+12, 12, []",
    "1.9, 1, [1292]",
    "-, 0, [1292]",
    "9223372036854775808, -9223372036854775808, [8030]",
    "18446744073709551616, -1, [1292]",
    "-9223372036854775809, -9223372036854775808, [1292]"
  })
  void aStringBecomesTheIntegerAtItsStart(String text, String value, String warnings) {
    assertThat(calls.call(ScalarFuncSig.CastStringAsInt, INT, text(text))).isEqualTo(value);
    assertThat(calls.warningCodes()).hasToString(warnings);
  }

  @Test
  void aTruncationIsAnErrorInAStrictInsert() {
    assertThatThrownBy(() -> Calls.strict().call(ScalarFuncSig.CastStringAsReal, REAL, text("1x")))
        .hasMessage("Truncated incorrect DOUBLE value: '1x'");
  }

  @Test
  void aNumberOutOfRangeBecomesTheLimit() {
    assertThat(calls.call(ScalarFuncSig.CastRealAsInt, UNSIGNED, real(1e20)))
        .isEqualTo("18446744073709551615");
    assertThat(calls.call(ScalarFuncSig.CastDecimalAsInt, UNSIGNED, decimal("-1"))).isEqualTo("0");
    assertThat(calls.call(ScalarFuncSig.CastIntAsDecimal, DECIMAL.withSize(4, 2), integer(-100)))
        .isEqualTo("-99.99");
    assertThat(calls.warningCodes()).containsExactly(1690, 1292, 1690);
    assertThat(calls.context().warnings().getFirst()).hasMessage("constant 1e+20 overflows bigint");
  }

  @Test
  void aFloatPrintsWithItsOwnPrecision() {
    var single = new Constant(SqlType.of(TypeCode.FLOAT), column -> column.setDouble(0, 0.1f));
    assertThat(calls.call(ScalarFuncSig.CastRealAsString, TEXT, single)).isEqualTo("0.1");
    assertThat(calls.call(ScalarFuncSig.CastRealAsString, TEXT, real(0.1f)))
        .isEqualTo("0.10000000149011612");
    assertThat(calls.call(ScalarFuncSig.CastRealAsString, TEXT, real(Double.MIN_VALUE)))
        .isEqualTo("0." + "0".repeat(323) + "5");
  }

  @Test
  void textIsCutByCharactersAndBinaryIsPadded() {
    assertThat(calls.call(ScalarFuncSig.CastStringAsString, TEXT.withSize(2, 0), text("äöü")))
        .isEqualTo("äö");
    assertThat(calls.warningCodes()).containsExactly(1406);
    var fixed = SqlType.of(TypeCode.STRING).withSize(3, 0);
    assertThat(calls.call(ScalarFuncSig.CastIntAsString, fixed, integer(7))).isEqualTo("7\0\0");
  }

  @Test
  void aCastToBinaryCountsBytesAlthoughTidbSendsTheCollationOfTheConnection() {
    var sent = FieldType.newBuilder().setTp(254).setFlen(4).setCharset("binary").setCollate(-46);
    var type = SqlType.of(sent.build());
    assertThat(calls.call(ScalarFuncSig.CastStringAsString, type, text("äöü"))).isEqualTo("äö");
    assertThat(calls.call(ScalarFuncSig.CastStringAsString, type, text("ä"))).isEqualTo("ä\0\0");
  }

  @Test
  void aBinaryLiteralIsABigEndianNumber() {
    assertThat(calls.call(ScalarFuncSig.CastRealAsReal, REAL, bytes(BINARY, new byte[] {1, 2})))
        .isEqualTo("258");
  }

  @Test
  void inAUnionANegativeNumberBecomesZeroInsteadOfUnsigned() {
    var inUnion = InUnionMetadata.newBuilder().setInUnion(true).build().toByteString();
    var call =
        new Call(
            ScalarFuncSig.CastIntAsInt, UNSIGNED, List.of(integer(-5)), inUnion, calls.context());
    assertThat(Calls.evaluate(Functions.TABLE.compile(call)).getLong(0)).isZero();
  }
}
