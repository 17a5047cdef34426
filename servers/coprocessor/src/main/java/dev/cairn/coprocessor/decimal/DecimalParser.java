package dev.cairn.coprocessor.decimal;

import dev.cairn.coprocessor.decimal.Inexact.Loss;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;

/// Reads the longest prefix of a text that is a number:
///
/// ```
/// number = {space | tab} [sign] {digit} ["." {digit}] [("e" | "E") [sign] {digit}]
/// ```
public final class DecimalParser {
  private static final int DIGITS_MAX = Words.COUNT * Words.DIGITS;
  private static final long EXPONENT_MAX = Integer.MAX_VALUE / 2;

  private DecimalParser() {}

  public static Inexact parse(byte[] bytes) {
    var text = new String(bytes, StandardCharsets.ISO_8859_1);
    int start = 0;
    while (has(text, start, " \t")) {
      start++;
    }
    boolean negative = has(text, start, "-");
    start += has(text, start, "+-") ? 1 : 0;
    int point = skipDigits(text, start);
    int end = has(text, point, ".") ? skipDigits(text, point + 1) : point;
    var integer = text.substring(start, point);
    var fraction = end > point ? text.substring(point + 1, end) : "";
    if (integer.isEmpty() && fraction.isEmpty()) {
      return new Inexact(Decimal.ZERO, Loss.NOT_A_NUMBER);
    }
    var mantissa = mantissa(integer, fraction);
    Inexact result;
    if (has(text, end, "eE")) {
      result = applyExponent(mantissa, text.substring(end + 1).strip());
    } else {
      boolean complete = text.substring(end).isBlank();
      result = complete ? mantissa : new Inexact(mantissa.value(), Loss.TRUNCATED);
    }
    return negative ? new Inexact(result.value().negate(), result.loss()) : result;
  }

  /// Keeps the last integer digits and the first fractional digits that fit.
  private static Inexact mantissa(String integer, String fraction) {
    int width = Math.min(integer.length(), DIGITS_MAX);
    int scale = Math.min(fraction.length(), DIGITS_MAX - Words.of(width) * Words.DIGITS);
    var digits = integer.substring(integer.length() - width) + fraction.substring(0, scale);
    var value = Decimal.create(new BigDecimal(new BigInteger(digits), scale), width, scale, scale);
    if (width < integer.length()) {
      return new Inexact(value, Loss.OVERFLOW);
    }
    return new Inexact(value, scale < fraction.length() ? Loss.TRUNCATED : Loss.NONE);
  }

  private static Inexact applyExponent(Inexact mantissa, String text) {
    int start = has(text, 0, "+-") ? 1 : 0;
    int end = skipDigits(text, start);
    if (end == start) {
      return new Inexact(mantissa.value(), Loss.TRUNCATED);
    }
    long exponent;
    try {
      exponent = Long.parseLong(text, 0, end, 10);
    } catch (NumberFormatException _) {
      return new Inexact(Decimal.ZERO, Loss.BAD_EXPONENT);
    }
    var loss = end < text.length() ? Loss.TRUNCATED : mantissa.loss();
    if (exponent > EXPONENT_MAX) {
      return overflow();
    }
    if (exponent == 0 || loss == Loss.OVERFLOW) {
      return new Inexact(mantissa.value(), loss);
    }
    if (exponent < -EXPONENT_MAX) {
      return new Inexact(Decimal.ZERO, Loss.TRUNCATED);
    }
    if (mantissa.value().signum() == 0) {
      return new Inexact(Decimal.ZERO, loss);
    }
    return fit(
        mantissa.value().value().stripTrailingZeros().scaleByPowerOfTen((int) exponent), loss);
  }

  private static Inexact fit(BigDecimal value, Loss loss) {
    int width = Words.integerDigits(value);
    if (width > DIGITS_MAX) {
      return overflow();
    }
    int room = DIGITS_MAX - Words.of(width) * Words.DIGITS;
    if (value.scale() <= room) {
      int scale = Math.max(0, value.scale());
      return new Inexact(Decimal.create(value, width, scale, scale), loss);
    }
    if (value.scale() - value.precision() >= room) {
      return new Inexact(Decimal.ZERO, Loss.TRUNCATED);
    }
    var rounded = value.setScale(room, RoundingMode.HALF_UP);
    if (Words.integerDigits(rounded) > width) {
      return new Inexact(fit(rounded.stripTrailingZeros(), loss).value(), Loss.TRUNCATED);
    }
    return new Inexact(Decimal.create(rounded, width, room, room), Loss.TRUNCATED);
  }

  private static Inexact overflow() {
    return new Inexact(Decimal.max(DIGITS_MAX, 0), Loss.OVERFLOW);
  }

  /// Whether `text` has one of `characters` at `index`.
  public static boolean has(String text, int index, String characters) {
    return index < text.length() && characters.indexOf(text.charAt(index)) >= 0;
  }

  /// The index after the ASCII digits that start at `from`.
  public static int skipDigits(String text, int from) {
    int index = from;
    while (index < text.length() && text.charAt(index) >= '0' && text.charAt(index) <= '9') {
      index++;
    }
    return index;
  }
}
