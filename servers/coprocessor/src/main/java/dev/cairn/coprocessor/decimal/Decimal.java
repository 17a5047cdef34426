package dev.cairn.coprocessor.decimal;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// An immutable DECIMAL value. Values that are equal as numbers are equal.
///
/// A value whose digits fit a `long` is compact, and its arithmetic needs no [BigDecimal]. The
/// other values go through [WideArithmetic], which applies the limits described in [Words].
public final class Decimal implements Comparable<Decimal> {
  /// The most fractional digits of a column or a displayed value.
  public static final int SCALE_MAX = 30;

  public static final Decimal ZERO = of(0);

  private static final int EXACT_DOUBLE_BITS = 53;

  private final long unscaled;
  private final @Nullable BigDecimal wide;
  private final byte width;
  private final byte scale;
  private final byte resultScale;

  /// The sign of a product whose digits all lie beyond its scale; otherwise 0.
  private final byte hiddenSign;

  private Decimal(long unscaled, @Nullable BigDecimal wide, int width, int scale, int resultScale) {
    this(unscaled, wide, width, scale, resultScale, 0);
  }

  private Decimal(
      long unscaled,
      @Nullable BigDecimal wide,
      int width,
      int scale,
      int resultScale,
      int hiddenSign) {
    this.hiddenSign = (byte) hiddenSign;
    this.unscaled = unscaled;
    this.wide = wide;
    this.width = (byte) width;
    this.scale = (byte) scale;
    this.resultScale = (byte) resultScale;
  }

  public static Decimal of(long value) {
    if (value == Long.MIN_VALUE) {
      return create(BigDecimal.valueOf(value), 3 * Words.DIGITS, 0, 0);
    }
    return compact(value, Math.max(1, Words.integerWords(value, 0)) * Words.DIGITS, 0, 0);
  }

  public static Decimal ofUnsigned(long value) {
    return value >= 0
        ? of(value)
        : create(new BigDecimal(Long.toUnsignedString(value)), 3 * Words.DIGITS, 0, 0);
  }

  /// @param value a number within the limits of DECIMAL
  public static Decimal of(BigDecimal value) {
    int scale = Math.max(0, value.scale());
    int width = Math.max(1, Words.integerDigits(value));
    if (Words.of(width) + Words.of(scale) > Words.COUNT) {
      throw new IllegalArgumentException("too many digits for a DECIMAL: " + value);
    }
    return create(value, width, scale, scale);
  }

  /// The greatest value of `DECIMAL(precision, scale)`.
  public static Decimal max(int precision, int scale) {
    var nines = BigInteger.TEN.pow(precision).subtract(BigInteger.ONE);
    return create(new BigDecimal(nines, scale), precision - scale, scale, scale);
  }

  /// @param unscaled not [Long#MIN_VALUE]
  /// @param scale at most [Words#LONG_DIGITS]
  static Decimal compact(long unscaled, int width, int scale, int resultScale) {
    return new Decimal(unscaled, null, width, scale, resultScale);
  }

  /// @param value may have more fractional digits than `scale`, within the last word
  static Decimal create(BigDecimal value, int width, int scale, int resultScale) {
    var padded = value.scale() < scale ? value.setScale(scale) : value;
    if (padded.scale() == scale && scale <= Words.LONG_DIGITS) {
      var digits = padded.unscaledValue();
      if (digits.bitLength() < Long.SIZE && digits.longValue() != Long.MIN_VALUE) {
        return compact(digits.longValue(), width, scale, resultScale);
      }
    }
    return new Decimal(0, padded, width, scale, resultScale);
  }

  public BigDecimal value() {
    return wide == null ? BigDecimal.valueOf(unscaled, scale) : wide;
  }

  /// The number of fractional digits.
  public int scale() {
    return scale;
  }

  /// The number of fractional digits to display; a quotient has more.
  public int resultScale() {
    return resultScale;
  }

  /// The number of digits before the point, without leading zeros.
  public int integerDigits() {
    return wide == null ? Math.max(0, Words.digits(unscaled) - scale) : Words.integerDigits(wide);
  }

  /// The digits before the point for which TiDB would have reserved room, with leading zeros. They
  /// decide how many fractional digits a long product or sum keeps.
  int width() {
    return width;
  }

  boolean isCompact() {
    return wide == null;
  }

  /// The digits of a compact value.
  long unscaled() {
    return unscaled;
  }

  public int signum() {
    return wide == null ? Long.signum(unscaled) : wide.signum();
  }

  /// Whether the value is false as a condition. TiDB also looks at the digits of a product that lie
  /// beyond its scale.
  public boolean isFalse() {
    return signum() == 0 && hiddenSign == 0;
  }

  Decimal withHiddenSign(int sign) {
    return new Decimal(unscaled, wide, width, scale, resultScale, sign);
  }

  public Decimal negate() {
    return new Decimal(
        -unscaled, wide == null ? null : wide.negate(), width, scale, resultScale, -hiddenSign);
  }

  public Decimal abs() {
    return signum() < 0 || hiddenSign < 0 ? negate() : this;
  }

  /// Throws [dev.cairn.coprocessor.context.SqlException] if the sum has too many digits.
  public Decimal add(Decimal other) {
    var sum = addCompact(other, other.unscaled);
    return sum != null ? sum : WideArithmetic.add(this, other, false);
  }

  /// Throws [dev.cairn.coprocessor.context.SqlException] if the difference has too many digits.
  public Decimal subtract(Decimal other) {
    var difference = addCompact(other, -other.unscaled);
    return difference != null ? difference : WideArithmetic.add(this, other, true);
  }

  private @Nullable Decimal addCompact(Decimal other, long addend) {
    if (wide != null || other.wide != null) {
      return null;
    }
    int common = Math.max(scale, other.scale);
    long left = Words.scaleUp(unscaled, common - scale);
    long right = Words.scaleUp(addend, common - other.scale);
    long sum = left + right;
    if (left == Words.OVERFLOW
        || right == Words.OVERFLOW
        || sum == Words.OVERFLOW
        || ((left ^ sum) & (right ^ sum)) < 0) {
      return null;
    }
    int shown = Math.max(resultScale, other.resultScale);
    int words;
    if ((left ^ right) >= 0) {
      words = Math.max(Words.of(Math.max(width, other.width)), Words.integerWords(sum, common));
    } else {
      words = Words.integerWords(Math.max(Math.abs(left), Math.abs(right)), common);
    }
    if (sum == 0 || words + Words.of(common) > Words.COUNT) {
      return null;
    }
    return compact(sum, words * Words.DIGITS, common, shown);
  }

  /// Drops the fractional digits that do not fit, and throws
  /// [dev.cairn.coprocessor.context.SqlException] if the integer part does not.
  public Decimal multiply(Decimal other) {
    int productScale = scale + other.scale;
    int reserved = Words.of(width + other.width);
    if (wide == null
        && other.wide == null
        && productScale <= Words.LONG_DIGITS
        && reserved + Words.of(scale) + Words.of(other.scale) <= Words.COUNT) {
      long product = Words.multiply(unscaled, other.unscaled);
      if (product != Words.OVERFLOW && product != 0) {
        int words = Math.min(reserved, Math.max(1, Words.integerWords(product, productScale)));
        int shown = Math.min(SCALE_MAX, resultScale + other.resultScale);
        return compact(product, words * Words.DIGITS, productScale, shown);
      }
    }
    return WideArithmetic.multiply(this, other);
  }

  /// @param divisor not zero
  /// @param increment the session's `div_precision_increment`
  public Inexact divide(Decimal divisor, int increment) {
    return WideArithmetic.divide(this, divisor, increment);
  }

  /// The remainder, which has this value's sign.
  ///
  /// @param divisor not zero
  public Decimal remainder(Decimal divisor) {
    return WideArithmetic.remainder(this, divisor);
  }

  /// Rounds half away from zero, or appends zeros, to get `newScale` fractional digits.
  public Decimal round(int newScale) {
    return round(newScale, RoundingMode.HALF_UP);
  }

  /// @param newScale not negative
  public Decimal round(int newScale, RoundingMode mode) {
    int digits = Math.min(newScale, (Words.COUNT - Words.of(width)) * Words.DIGITS);
    if (digits == scale && digits == resultScale) {
      return this;
    }
    var rounded = digits >= scale ? value() : value().setScale(digits, mode);
    int newWidth = Math.max(width, Words.integerDigits(rounded));
    if (Words.of(newWidth) + Words.of(digits) > Words.COUNT) {
      // A carry into a new word leaves only zeros after the point.
      digits = Math.max(0, (Words.COUNT - Words.of(newWidth)) * Words.DIGITS);
      rounded = rounded.setScale(digits, RoundingMode.DOWN);
    }
    return create(rounded, newWidth, digits, digits);
  }

  /// The nearest double to the displayed value.
  public double toDouble() {
    if (wide == null && scale == resultScale && Math.abs(unscaled) >>> EXACT_DOUBLE_BITS == 0) {
      return (double) unscaled / Words.powerOfTen(scale);
    }
    return round(resultScale).value().doubleValue();
  }

  @Override
  public int compareTo(Decimal other) {
    if (hiddenSign != other.hiddenSign && signum() == 0 && other.signum() == 0) {
      return Boolean.compare(hiddenSign >= 0, other.hiddenSign >= 0);
    }
    if (wide == null && other.wide == null) {
      int common = Math.max(scale, other.scale);
      long left = Words.scaleUp(unscaled, common - scale);
      long right = Words.scaleUp(other.unscaled, common - other.scale);
      if (left != Words.OVERFLOW && right != Words.OVERFLOW) {
        return Long.compare(left, right);
      }
    }
    return value().compareTo(other.value());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Decimal decimal && compareTo(decimal) == 0;
  }

  @Override
  public int hashCode() {
    return value().stripTrailingZeros().hashCode();
  }

  /// The text with [#scale] fractional digits, as a cast to a string gives it.
  public String toFullString() {
    return (hiddenSign < 0 || signum() < 0 ? "-" : "")
        + value().abs().setScale(scale, RoundingMode.DOWN).toPlainString();
  }

  /// The text with [#resultScale] fractional digits, as a client sees it.
  @Override
  public String toString() {
    return round(resultScale).toFullString();
  }
}
