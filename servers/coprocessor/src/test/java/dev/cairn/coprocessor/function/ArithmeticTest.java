package dev.cairn.coprocessor.function;

import static dev.cairn.coprocessor.function.Calls.DECIMAL;
import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.REAL;
import static dev.cairn.coprocessor.function.Calls.UNSIGNED;
import static dev.cairn.coprocessor.function.Calls.decimal;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.real;
import static dev.cairn.coprocessor.function.Calls.unsigned;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.expression.Constant;
import java.math.BigInteger;
import java.util.List;
import java.util.function.BinaryOperator;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArithmeticTest {
  private static final List<Long> EDGES =
      List.of(0L, 1L, 2L, 7L, -1L, -2L, -7L, Long.MAX_VALUE, Long.MIN_VALUE, Long.MIN_VALUE + 1);

  private final Calls calls = new Calls();

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void integerResultsAreExactOrAnOverflow(boolean leftUnsigned, boolean rightUnsigned) {
    for (long a : EDGES) {
      for (long b : EDGES) {
        var left = leftUnsigned ? unsigned(a) : integer(a);
        var right = rightUnsigned ? unsigned(b) : integer(b);
        check(ScalarFuncSig.PlusInt, left, right, BigInteger::add);
        if (a != 0 || b != Long.MIN_VALUE) {
          check(ScalarFuncSig.MinusInt, left, right, BigInteger::subtract);
        }
        if (b != 0) {
          check(ScalarFuncSig.IntDivideInt, left, right, BigInteger::divide);
        }
        if (leftUnsigned == rightUnsigned) {
          var multiply =
              leftUnsigned ? ScalarFuncSig.MultiplyIntUnsigned : ScalarFuncSig.MultiplyInt;
          check(multiply, left, right, BigInteger::multiply);
        }
      }
    }
  }

  private void check(
      ScalarFuncSig signature, Constant left, Constant right, BinaryOperator<BigInteger> exact) {
    boolean isUnsigned = left.type().isUnsigned() || right.type().isUnsigned();
    var type = isUnsigned ? UNSIGNED : INT;
    var expected = exact.apply(valueOf(left), valueOf(right));
    if (isUnsigned ? expected.shiftRight(64).signum() == 0 : expected.bitLength() < 64) {
      assertThat(calls.call(signature, type, left, right)).isEqualTo(expected.toString());
    } else {
      assertThatThrownBy(() -> calls.call(signature, type, left, right))
          .hasMessageStartingWith(isUnsigned ? "BIGINT UNSIGNED value" : "BIGINT value");
    }
  }

  private static BigInteger valueOf(Constant constant) {
    return new BigInteger(Calls.show(constant.type(), constant.value(), 0));
  }

  @Test
  void aSignedResultTypeAllowsANegativeDifferenceOfUnsignedValues() {
    assertThat(calls.call(ScalarFuncSig.MinusInt, INT, unsigned(1), unsigned(3))).isEqualTo("-2");
  }

  @Test
  void aRemainderHasTheSignOfTheDividend() {
    assertThat(calls.call(ScalarFuncSig.ModIntSignedUnsigned, INT, integer(-7), unsigned(-1)))
        .isEqualTo("-7");
    assertThat(calls.call(ScalarFuncSig.ModIntUnsignedSigned, UNSIGNED, unsigned(-1), integer(-10)))
        .isEqualTo("5");
    assertThat(calls.call(ScalarFuncSig.ModDecimal, DECIMAL, decimal("-7.5"), decimal("2")))
        .isEqualTo("-1.5");
  }

  @Test
  void divisionByZeroIsNullInASelectAndAnErrorInAStrictInsert() {
    assertThat(calls.call(ScalarFuncSig.DivideReal, REAL, real(1), real(0))).isEqualTo("NULL");
    assertThat(calls.warningCodes()).containsExactly(1365);
    assertThatThrownBy(
            () -> Calls.strict().call(ScalarFuncSig.IntDivideInt, INT, integer(1), integer(0)))
        .hasMessage("Division by 0");
  }

  @Test
  void aQuotientShowsFourMoreDigitsThanItsDividendAndKeepsNine() {
    var third = calls.compile(ScalarFuncSig.DivideDecimal, DECIMAL, decimal("2"), decimal("3"));
    assertThat(Calls.evaluate(third).getDecimal(0)).hasToString("0.6667");
    assertThat(calls.call(ScalarFuncSig.MultiplyDecimal, DECIMAL, third, decimal("1000000")))
        .isEqualTo("666666.6660");
  }

  @Test
  void anInfiniteProductIsAnError() {
    assertThatThrownBy(() -> calls.call(ScalarFuncSig.MultiplyReal, REAL, real(1e308), real(10)))
        .hasMessage("DOUBLE value is out of range in '(1e+308 * 10)'");
  }

  @Test
  void aShiftBy64OrMoreGivesZero() {
    assertThat(calls.call(ScalarFuncSig.LeftShift, UNSIGNED, integer(1), integer(64)))
        .isEqualTo("0");
    assertThat(calls.call(ScalarFuncSig.RightShift, UNSIGNED, integer(-1), integer(63)))
        .isEqualTo("1");
    assertThat(calls.call(ScalarFuncSig.RightShift, UNSIGNED, integer(-1), integer(-1)))
        .isEqualTo("0");
  }

  @Test
  void halvesRoundToEvenAsDoublesAndAwayFromZeroAsDecimals() {
    assertThat(calls.call(ScalarFuncSig.RoundReal, REAL, real(-2.5))).isEqualTo("-2");
    assertThat(calls.call(ScalarFuncSig.RoundDec, DECIMAL, decimal("-2.5"))).isEqualTo("-3");
    assertThat(calls.call(ScalarFuncSig.CeilDecToInt, INT, decimal("-2.5"))).isEqualTo("-2");
    assertThat(calls.call(ScalarFuncSig.FloorDecToDec, DECIMAL, decimal("-2.1"))).isEqualTo("-3");
  }
}
