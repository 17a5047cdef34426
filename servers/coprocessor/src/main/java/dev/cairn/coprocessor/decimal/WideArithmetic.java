package dev.cairn.coprocessor.decimal;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Inexact.Loss;
import java.math.BigDecimal;
import java.math.RoundingMode;

/// Arithmetic on decimals of any size, with TiDB's result scales and its limit of nine [Words].
final class WideArithmetic {
  /// A product counts at most this many fractional digits, but keeps the rest of their last word.
  private static final int PRODUCT_SCALE_MAX = 31;

  private WideArithmetic() {}

  static Decimal add(Decimal left, Decimal right, boolean subtract) {
    var addend = subtract ? right.value().negate() : right.value();
    var sum = left.value().add(addend);
    int shown = Math.max(left.resultScale(), right.resultScale());
    boolean magnitudesAdd = (left.signum() < 0) == (right.signum() < 0 != subtract);
    if (!magnitudesAdd && sum.signum() == 0) {
      return zero(shown);
    }
    int words =
        Words.of(
            magnitudesAdd
                ? Math.max(Math.max(left.width(), right.width()), Words.integerDigits(sum))
                : Math.max(left.integerDigits(), right.integerDigits()));
    int scale = Math.max(left.scale(), right.scale());
    if (words > Words.COUNT) {
      throw overflow(left, subtract ? "-" : "+", right);
    }
    if (words + Words.of(scale) > Words.COUNT) {
      throw SqlException.dataTruncated();
    }
    return Decimal.create(sum, words * Words.DIGITS, scale, shown);
  }

  static Decimal multiply(Decimal left, Decimal right) {
    int reserved = Words.of(left.width() + right.width());
    if (reserved > Words.COUNT) {
      throw overflow(left, "*", right);
    }
    int leftWords = Words.of(left.scale());
    int rightWords = Words.of(right.scale());
    // The factors share the loss of the words that do not fit; the longer one loses the odd word.
    int excess = Math.max(0, reserved + leftWords + rightWords - Words.COUNT);
    int leftLoss = leftWords <= rightWords ? excess / 2 : excess - excess / 2;
    var product =
        keepWords(left.value(), leftWords - leftLoss)
            .multiply(keepWords(right.value(), rightWords - (excess - leftLoss)));
    int shown = Math.min(Decimal.SCALE_MAX, left.resultScale() + right.resultScale());
    if (product.signum() == 0 && (left.signum() < 0) != (right.signum() < 0)) {
      return zero(shown);
    }
    int scale =
        Math.min(
            Math.min(PRODUCT_SCALE_MAX, left.scale() + right.scale()),
            (Words.COUNT - reserved) * Words.DIGITS);
    int words = Math.min(reserved, Math.max(1, Words.of(Words.integerDigits(product))));
    var kept =
        Decimal.create(keepWords(product, Words.of(scale)), words * Words.DIGITS, scale, shown);
    return kept.signum() == product.signum() ? kept : kept.withHiddenSign(product.signum());
  }

  /// The quotient is cut, not rounded, after a whole number of words.
  static Inexact divide(Decimal dividend, Decimal divisor, int increment) {
    int shown = Math.min(Decimal.SCALE_MAX, dividend.resultScale() + increment);
    if (dividend.signum() == 0) {
      return new Inexact(zero(shown), Loss.NONE);
    }
    int wanted =
        Math.max(
            Words.of(dividend.scale()) + Words.of(divisor.scale()),
            Words.of(dividend.scale() + divisor.scale() + increment));
    var left = dividend.value();
    var right = divisor.value();
    int estimate = magnitude(left) - magnitude(right);
    if (Words.of(Math.max(0, estimate + 1)) + wanted > Words.COUNT
        && leadingWord(left) >= leadingWord(right)) {
      estimate++;
    }
    int available = Words.COUNT - Words.of(Math.max(0, estimate));
    int scale = Math.min(wanted, Math.max(0, available)) * Words.DIGITS;
    var quotient = left.divide(right, scale, RoundingMode.DOWN);
    int width = Words.integerDigits(quotient);
    if (available < 0 || Words.of(width) + Words.of(scale) > Words.COUNT) {
      return new Inexact(Decimal.max(Words.COUNT * Words.DIGITS, 0), Loss.OVERFLOW);
    }
    return new Inexact(
        Decimal.create(quotient, width, scale, shown),
        wanted > available ? Loss.TRUNCATED : Loss.NONE);
  }

  static Decimal remainder(Decimal dividend, Decimal divisor) {
    int shown = Math.max(dividend.resultScale(), divisor.resultScale());
    if (dividend.signum() == 0) {
      return zero(shown);
    }
    int scale = Math.max(dividend.scale(), divisor.scale());
    int exactScale = Math.max(dividend.value().scale(), divisor.value().scale());
    var left = dividend.value().setScale(exactScale).unscaledValue();
    var right = divisor.value().setScale(exactScale).unscaledValue();
    var remainder = new BigDecimal(left.remainder(right), exactScale);
    int width = Words.integerDigits(remainder);
    if (Words.of(width) + Words.of(scale) > Words.COUNT) {
      throw SqlException.dataTruncated();
    }
    return Decimal.create(remainder, width, scale, shown);
  }

  /// The position of the first digit: 1 for the units, 0 for the tenths, and so on.
  private static int magnitude(BigDecimal value) {
    return value.precision() - value.scale();
  }

  private static int leadingWord(BigDecimal value) {
    int position = Math.floorDiv(magnitude(value) - 1, Words.DIGITS);
    return value.abs().movePointLeft(position * Words.DIGITS).intValue();
  }

  private static BigDecimal keepWords(BigDecimal value, int fractionWords) {
    int scale = fractionWords * Words.DIGITS;
    return value.scale() <= scale ? value : value.setScale(scale, RoundingMode.DOWN);
  }

  private static Decimal zero(int scale) {
    return Decimal.create(BigDecimal.ZERO, 0, scale, scale);
  }

  private static SqlException overflow(Decimal left, String operator, Decimal right) {
    return SqlException.outOfRange("DECIMAL", "(" + left + " " + operator + " " + right + ")");
  }
}
