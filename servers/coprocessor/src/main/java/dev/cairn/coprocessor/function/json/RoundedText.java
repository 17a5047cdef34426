package dev.cairn.coprocessor.function.json;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.number.NumberText;
import java.math.BigInteger;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Converts a JSON string to an integer. Unlike a cast of a SQL string, this reads a fraction and
/// an exponent, and rounds half away from zero.
final class RoundedText {
  /// With an exponent, TiDB gives up on more characters before the point, even if they are zeros.
  private static final int SHIFTED_CHARACTERS_MAX = 21;

  private RoundedText() {}

  /// Text that starts with `-` is read as signed and other text as unsigned, whatever the cast.
  static long toInteger(byte[] bytes, EvalContext context) {
    boolean isSigned = bytes.length > 1 && bytes[0] == '-';
    var text = NumberText.trim(bytes);
    var number = NumberText.realPrefix(text, context).toLowerCase(Locale.ROOT);
    var rounded = round(number);
    if (rounded == null && (isSigned || !number.startsWith("-"))) {
      context.onTruncation(SqlException.outOfRange("BIGINT", text));
      return isSigned ? Long.MIN_VALUE : -1;
    }
    var integer = rounded == null ? Long.toString(Long.MIN_VALUE) : rounded;
    try {
      return isSigned ? Long.parseLong(integer) : Long.parseUnsignedLong(integer);
    } catch (NumberFormatException _) {
      context.onTruncation(
          SqlException.outOfRange(isSigned ? "BIGINT" : "BIGINT UNSIGNED", integer));
      if (isSigned) {
        return Long.MIN_VALUE;
      }
      return integer.startsWith("-") ? 0 : -1;
    }
  }

  /// The nearest integer, or null if the exponent is too large.
  private static @Nullable String round(String number) {
    int signs = number.startsWith("-") || number.startsWith("+") ? 1 : 0;
    int exponentStart = number.indexOf('e');
    var mantissa = number.substring(signs, exponentStart < 0 ? number.length() : exponentStart);
    long point = mantissa.contains(".") ? mantissa.indexOf('.') : mantissa.length();
    if (exponentStart >= 0) {
      long exponent;
      try {
        exponent = Long.parseLong(number.substring(exponentStart + 1));
      } catch (NumberFormatException _) {
        return null;
      }
      if (exponent >= 0 && exponent > SHIFTED_CHARACTERS_MAX - signs - point) {
        return null;
      }
      point += exponent;
    }
    var magnitude = point < 0 ? "0" : roundAt(mantissa.replace(".", ""), (int) point);
    return number.startsWith("-") && !magnitude.equals("0") ? "-" + magnitude : magnitude;
  }

  private static String roundAt(String digits, int point) {
    var padded = digits + "0".repeat(Math.max(0, point + 1 - digits.length()));
    var whole = padded.substring(0, point).replaceFirst("^0+", "");
    if (whole.length() > SHIFTED_CHARACTERS_MAX) {
      return whole;
    }
    var carry = padded.charAt(point) >= '5' ? BigInteger.ONE : BigInteger.ZERO;
    return new BigInteger("0" + whole).add(carry).toString();
  }
}
