package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import java.util.Locale;
import kvproto.tipb.ScalarFuncSig;

/// CONV, which converts a number between bases. A negative base means that the number is signed.
final class ConvFunction {
  private static final int NEXT_LINE = 0x85;

  private ConvFunction() {}

  static void register(FunctionTable table) {
    table.add(
        ScalarFuncSig.Conv,
        call -> call.expect(STRING, STRING, INT, INT).strict(ConvFunction::convert));
  }

  private static void convert(Row row) {
    long from = row.integer(1);
    long to = row.integer(2);
    if (!isBase(from) || !isBase(to)) {
      return;
    }
    long value = parse(row.bytes(0), (int) Math.abs(from), from < 0);
    var digits = to < 0 ? Long.toString(value, (int) -to) : Long.toUnsignedString(value, (int) to);
    row.setBytes(digits.toUpperCase(Locale.ROOT).getBytes(US_ASCII));
  }

  private static boolean isBase(long base) {
    return (base >= 2 && base <= 36) || (base >= -36 && base <= -2);
  }

  /// Reads the longest prefix that is a number. A signed number saturates.
  private static long parse(byte[] text, int base, boolean signed) {
    int start = skipWhitespace(text);
    boolean negative = start < text.length && text[start] == '-';
    if (negative || (start < text.length && text[start] == '+')) {
      start++;
    }
    int end = start;
    while (end < text.length && text[end] >= 0 && Character.digit(text[end], base) >= 0) {
      end++;
    }
    long magnitude =
        end == start ? 0 : magnitude(new String(text, start, end - start, US_ASCII), base);
    if (signed && magnitude < 0) {
      return negative ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
    return negative ? -magnitude : magnitude;
  }

  private static long magnitude(String digits, int base) {
    try {
      return Long.parseUnsignedLong(digits, base);
    } catch (NumberFormatException _) {
      throw SqlException.outOfRange("BIGINT UNSIGNED", digits);
    }
  }

  /// Skips the characters with Unicode's White_Space property.
  private static int skipWhitespace(byte[] text) {
    int offset = 0;
    while (offset < text.length) {
      int width = Utf8.widthAt(text, offset);
      int c = Utf8.codePointAt(text, offset, width);
      if (!Character.isSpaceChar(c) && c != NEXT_LINE && (c < '\t' || c > '\r')) {
        break;
      }
      offset += width;
    }
    return offset;
  }
}
