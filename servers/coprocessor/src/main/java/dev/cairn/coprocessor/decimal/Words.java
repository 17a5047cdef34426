package dev.cairn.coprocessor.decimal;

import java.math.BigDecimal;

/// Counts digits and words. MySQL holds a decimal in [#COUNT] words of [#DIGITS] digits, with the
/// point between two words, and states its limits in those terms.
final class Words {
  static final int DIGITS = 9;
  static final int COUNT = 9;
  static final int BASE = 1_000_000_000;

  /// Any number of this many digits fits a `long`.
  static final int LONG_DIGITS = 18;

  /// The result of a multiplication that does not fit a compact decimal.
  static final long OVERFLOW = Long.MIN_VALUE;

  private static final long[] POWERS_OF_TEN = new long[LONG_DIGITS + 1];

  static {
    POWERS_OF_TEN[0] = 1;
    for (int i = 1; i <= LONG_DIGITS; i++) {
      POWERS_OF_TEN[i] = POWERS_OF_TEN[i - 1] * 10;
    }
  }

  private Words() {}

  /// The words that hold `digits` digits.
  static int of(int digits) {
    return (digits + DIGITS - 1) / DIGITS;
  }

  static long powerOfTen(int exponent) {
    return POWERS_OF_TEN[exponent];
  }

  /// The number of digits without leading zeros, so 0 for zero.
  static int digits(long value) {
    long magnitude = Math.abs(value);
    int digits = 0;
    while (digits <= LONG_DIGITS && magnitude >= POWERS_OF_TEN[digits]) {
      digits++;
    }
    return digits;
  }

  static int integerDigits(BigDecimal value) {
    return value.signum() == 0 ? 0 : Math.max(0, value.precision() - value.scale());
  }

  /// The words before the point of a compact value, without leading zeros.
  static int integerWords(long unscaled, int scale) {
    long magnitude = Math.abs(unscaled);
    int words = 0;
    for (int i = scale; i <= LONG_DIGITS && magnitude >= POWERS_OF_TEN[i]; i += DIGITS) {
      words++;
    }
    return words;
  }

  /// `value` with `zeros` zeros appended, or [#OVERFLOW].
  static long scaleUp(long value, int zeros) {
    return zeros == 0 ? value : multiply(value, POWERS_OF_TEN[zeros]);
  }

  /// The product, or [#OVERFLOW].
  static long multiply(long left, long right) {
    long low = left * right;
    return Math.multiplyHigh(left, right) == low >> 63 ? low : OVERFLOW;
  }
}
