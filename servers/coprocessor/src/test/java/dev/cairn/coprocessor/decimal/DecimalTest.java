package dev.cairn.coprocessor.decimal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecimalTest {
  /// A number of up to 24 digits, so that some are compact and some are not.
  static BigDecimal randomNumber(Random random) {
    var digits = new BigInteger(random.nextInt(80), random);
    return new BigDecimal(random.nextBoolean() ? digits : digits.negate(), random.nextInt(15));
  }

  @Test
  void arithmeticWithinTheLimitsIsExact() {
    var random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      var a = randomNumber(random);
      var b = randomNumber(random);
      var left = Decimal.of(a);
      var right = Decimal.of(b);
      assertThat(left.add(right).value()).isEqualTo(a.add(b));
      assertThat(left.subtract(right).value()).isEqualTo(a.subtract(b));
      assertThat(left.multiply(right).value()).isEqualByComparingTo(a.multiply(b));
      assertThat(Integer.signum(left.compareTo(right))).isEqualTo(a.compareTo(b));
      assertThat(left.toDouble()).isEqualTo(Double.parseDouble(a.toString()));
      assertThat(left.round(2).value()).isEqualTo(a.setScale(2, RoundingMode.HALF_UP));
    }
  }

  @Test
  void sumsCrossTheLimitsOfALong() {
    assertThat(Decimal.of(Long.MAX_VALUE).add(Decimal.of(1))).hasToString("9223372036854775808");
    assertThat(Decimal.of(-Long.MAX_VALUE).subtract(Decimal.of(1)).negate())
        .hasToString("9223372036854775808");
    assertThat(Decimal.ofUnsigned(-1)).hasToString("18446744073709551615");
  }

  @Test
  void aProductOfMoreThan81IntegerDigitsIsAnError() {
    var large = Decimal.max(45, 0);
    assertThatThrownBy(() -> large.multiply(large))
        .hasMessageStartingWith("DECIMAL value is out of range");
  }

  @Test
  void aLongProductDropsTheLastWordOfAFactor() {
    var power = TestDecimals.parse("100000000." + "0".repeat(30));
    var thirds = TestDecimals.parse("1." + "3".repeat(30));
    assertThat(power.multiply(thirds)).hasToString("133333333." + "3".repeat(19) + "0".repeat(11));
  }

  @ParameterizedTest
  @CsvSource({
    "' 12.50', 12.50, NONE",
    "-.5, -0.5, NONE",
    "-0.00, 0.00, NONE",
    "1.50e1, 15, NONE",
    "15e-3, 0.015, NONE",
    "7x, 7, TRUNCATED",
    "7e, 7, TRUNCATED",
    "1e-999999999, 0, TRUNCATED",
    "x, 0, NOT_A_NUMBER",
    "1e99999999999999999999, 0, BAD_EXPONENT"
  })
  void parsingReadsThePrefixThatIsANumber(String text, String value, Inexact.Loss loss) {
    var parsed = DecimalParser.parse(text.getBytes(StandardCharsets.UTF_8));
    assertThat(parsed.value()).hasToString(value);
    assertThat(parsed.loss()).isEqualTo(loss);
  }

  @Test
  void aHugeExponentGivesTheLimit() {
    assertThat(DecimalParser.parse("-1e999999999".getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(new Inexact(Decimal.max(81, 0).negate(), Inexact.Loss.OVERFLOW));
  }

  @Test
  void aProductBelowItsScaleKeepsItsSign() {
    var product =
        TestDecimals.parse("-0." + "0".repeat(29) + "1")
            .multiply(TestDecimals.parse("0.000000001"));
    assertThat(product.toFullString()).isEqualTo("-0." + "0".repeat(31));
    assertThat(product)
        .isLessThan(Decimal.of(0))
        .isGreaterThan(Decimal.of(-1))
        .hasToString("0." + "0".repeat(30));
    assertThat(product.negate()).isEqualByComparingTo(Decimal.of(0));
    assertThat(product.abs().toFullString()).startsWith("0.");
  }

  @Test
  void aNegativeProductJustBeyondItsScaleKeepsItsSignAsText() {
    assertThat(TestDecimals.parse("1e-30").multiply(TestDecimals.parse("-0.02")).toFullString())
        .isEqualTo("-0." + "0".repeat(31));
  }
}
