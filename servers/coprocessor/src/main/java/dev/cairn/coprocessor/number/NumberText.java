package dev.cairn.coprocessor.number;

import static dev.cairn.coprocessor.decimal.DecimalParser.has;
import static dev.cairn.coprocessor.decimal.DecimalParser.skipDigits;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.decimal.DecimalParser;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Reads the number at the start of a string. Other text after it counts as a truncation.
public final class NumberText {
  private NumberText() {}

  /// @param isCast whether an empty string is zero without a warning
  public static double toDouble(byte[] bytes, boolean isCast, EvalContext context) {
    var text = trim(bytes);
    if (isCast && text.isEmpty()) {
      return 0;
    }
    double value = Double.parseDouble(realPrefix(text, context));
    if (Double.isInfinite(value)) {
      context.onTruncation(SqlException.truncated("DOUBLE", text));
      return Math.copySign(Double.MAX_VALUE, value);
    }
    return value;
  }

  /// The longest prefix of a [trimmed][#trim] text that is a floating-point number, or `0`.
  public static String realPrefix(String text, EvalContext context) {
    int start = skipSign(text, 0);
    int point = skipDigits(text, start);
    int end = has(text, point, ".") ? skipDigits(text, point + 1) : point;
    int valid = point > start || end > point + 1 ? end : 0;
    if (valid > 0 && has(text, end, "eE")) {
      if (end + 1 == text.length()) {
        return text.substring(0, valid);
      }
      int exponent = skipSign(text, end + 1);
      end = skipDigits(text, exponent);
      valid = end > exponent ? end : valid;
    }
    // A NUL ends the text.
    var seen = has(text, end, "\0") ? text.substring(0, valid) : text;
    if (valid == 0 || valid < seen.length()) {
      context.onTruncation(SqlException.truncated("DOUBLE", seen));
    }
    return valid == 0 ? "0" : text.substring(0, valid);
  }

  /// `CAST(text AS SIGNED)` or `UNSIGNED`. Values from -2^63 to 2^64 - 1 keep their 64 bits.
  public static long castToInteger(byte[] bytes, boolean unsigned, EvalContext context) {
    var text = trim(bytes);
    int start = skipSign(text, 0);
    int end = skipDigits(text, start);
    if (end == start || end < text.length()) {
      context.onTruncation(SqlException.truncated("INTEGER", text));
    }
    boolean negative = text.length() > 1 && text.charAt(0) == '-';
    long value;
    try {
      if (end == start) {
        value = 0;
      } else {
        value =
            negative ? Long.parseLong(text, 0, end, 10) : Long.parseUnsignedLong(text, 0, end, 10);
      }
    } catch (NumberFormatException _) {
      var type = negative ? "BIGINT" : "BIGINT UNSIGNED";
      context.onTruncation(
          SqlException.outOfRange(type, text.substring(negative ? 0 : start, end)),
          SqlException.truncated("INTEGER", text));
      return negative ? Long.MIN_VALUE : -1;
    }
    if (negative && unsigned) {
      context.warn(
          new SqlException(
              8031, "Cast to unsigned converted negative integer to it's positive complement"));
    } else if (!negative && !unsigned && value < 0) {
      context.warn(
          new SqlException(
              8030,
              "Cast to signed converted positive out-of-range integer to its negative complement"));
    }
    return value;
  }

  /// @param rowByRow whether to word an error as TiDB's row code does
  public static Decimal toDecimal(byte[] bytes, EvalContext context, boolean rowByRow) {
    var text = trim(bytes);
    var parsed = DecimalParser.parse(text.getBytes(StandardCharsets.UTF_8));
    switch (parsed.loss()) {
      case NONE -> {}
      case TRUNCATED ->
          context.onTruncation(
              rowByRow ? SqlException.truncated("DECIMAL", text) : SqlException.dataTruncated(),
              SqlException.dataTruncated());
      case NOT_A_NUMBER ->
          context.onTruncation(
              SqlException.truncated("DECIMAL", text.substring(skipSign(text, 0))));
      case OVERFLOW -> context.onTruncation(SqlException.outOfRange("%s", "%s"));
      case BAD_EXPONENT -> context.onTruncation(new SqlException(8029, "Bad Number"));
    }
    return parsed.value();
  }

  /// A binary literal such as `0x0102` as a big-endian unsigned number.
  public static long binaryToInteger(byte[] bytes, EvalContext context) {
    long value = 0;
    for (byte next : bytes) {
      if (value >>> (Long.SIZE - Byte.SIZE) != 0) {
        context.onTruncation(
            SqlException.truncated("BINARY", "0x" + HexFormat.of().formatHex(bytes)));
        return -1;
      }
      value = value << Byte.SIZE | (next & 0xff);
    }
    return value;
  }

  /// The text without Unicode white space at either end.
  public static String trim(byte[] bytes) {
    return Spaces.trim(new String(bytes, StandardCharsets.UTF_8));
  }

  private static int skipSign(String text, int index) {
    return has(text, index, "+-") ? index + 1 : index;
  }
}
