package dev.cairn.gateway.mapping;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Reads numbers as devices write them: `21.5`, `+021.5`, `.5`, `5.`, `2e3` and `0x1F`. Each part
/// is short, so that no number is expensive to convert.
final class Numbers {
  private static final int INTEGER_DIGITS_MAX = 40;
  private static final int FRACTION_DIGITS_MAX = 80;
  private static final int EXPONENT_DIGITS_MAX = 3;
  private static final int HEX_DIGITS_MAX = 16;

  private Numbers() {}

  /// Null if `text` is no number.
  static @Nullable BigDecimal parse(String text) {
    if (isDecimal(text)) {
      return new BigDecimal(text);
    }
    return isHex(text) ? new BigDecimal(new BigInteger(text.substring(2), 16)) : null;
  }

  /// Whether `text` is a number but for its commas, which may mark decimals or thousands.
  static boolean hasComma(String text) {
    return text.indexOf(',') >= 0 && isDecimal(text.replace(",", ""));
  }

  private static boolean isHex(String text) {
    return text.regionMatches(true, 0, "0x", 0, 2)
        && text.length() > 2
        && text.length() <= 2 + HEX_DIGITS_MAX
        && text.chars().skip(2).allMatch(HexFormat::isHexDigit);
  }

  private static boolean isDecimal(String text) {
    int at = afterSign(text, 0);
    int integer = digits(text, at);
    at += integer;
    int fraction = 0;
    if (text.startsWith(".", at)) {
      fraction = digits(text, at + 1);
      at += 1 + fraction;
    }
    if (integer + fraction == 0 || integer > INTEGER_DIGITS_MAX || fraction > FRACTION_DIGITS_MAX) {
      return false;
    }
    if (!text.startsWith("e", at) && !text.startsWith("E", at)) {
      return at == text.length();
    }
    at = afterSign(text, at + 1);
    int exponent = digits(text, at);
    return exponent > 0 && exponent <= EXPONENT_DIGITS_MAX && at + exponent == text.length();
  }

  private static int afterSign(String text, int at) {
    return text.startsWith("-", at) || text.startsWith("+", at) ? at + 1 : at;
  }

  private static int digits(String text, int start) {
    int end = start;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    return end - start;
  }
}
