package dev.cairn.coprocessor.function.cast;

import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Fits the result of a cast to the length of its string type.
public final class StringResults {
  private StringResults() {}

  /// Sets the result of `row`. Cutting `text` counts as a truncation; BINARY(n) pads it with zeros.
  public static void set(Row row, byte[] text, Call call) {
    var type = call.type();
    int length = type.length();
    if (text.length < length && type.code() == TypeCode.STRING && isBinary(type)) {
      pad(row, text, length, call.context());
    } else {
      row.setBytes(cut(text, type, call.context()));
    }
  }

  public static void set(Row row, String text, Call call) {
    set(row, text.getBytes(StandardCharsets.UTF_8), call);
  }

  /// Shortens `text` to the length of `type`, but does not pad it.
  public static byte[] cut(byte[] text, SqlType type, EvalContext context) {
    if (type.length() < 0 || text.length <= type.length()) {
      return text;
    }
    boolean countsBytes = isBinary(type) || isBlob(type);
    int length = countsBytes ? text.length : Utf8.count(text);
    if (length <= type.length()) {
      return text;
    }
    int end = countsBytes ? type.length() : Utf8.skip(text, 0, type.length());
    while (countsBytes && !isBinary(type) && end > 0 && (text[end] & 0xc0) == 0x80) {
      end--;
    }
    var sizes = "field len %d, data len %d".formatted(type.length(), length);
    boolean isChar = type.code() == TypeCode.STRING || type.code() == TypeCode.VARCHAR;
    if (!isChar || isBinary(type) || !isBlank(text, end)) {
      context.onTruncation(new SqlException(1406, "Data Too Long, " + sizes));
    } else if (type.code() == TypeCode.VARCHAR) {
      context.warn(new SqlException(1265, "Data truncated, " + sizes));
    }
    return Arrays.copyOf(text, end);
  }

  private static void pad(Row row, byte[] text, int length, EvalContext context) {
    long limit = context.settings().maxAllowedPacket();
    if (length <= limit) {
      row.expectBytes(length);
      row.setBytes(Arrays.copyOf(text, length));
      return;
    }
    var tooLong =
        new SqlException(
            1301,
            "Result of cast_as_binary() was larger than max_allowed_packet (%d) - truncated"
                .formatted(limit));
    if (context.has(EvalContext.Flag.IGNORE_TRUNCATE)) {
      context.warn(tooLong);
    } else {
      context.onTruncation(tooLong);
    }
  }

  private static boolean isBlank(byte[] text, int from) {
    for (int i = from; i < text.length; i++) {
      if (" \t\n\r".indexOf(text[i]) < 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean isBinary(SqlType type) {
    return Math.abs(type.collation()) == -SqlType.BINARY_COLLATION;
  }

  private static boolean isBlob(SqlType type) {
    return switch (type.code()) {
      case TINY_BLOB, BLOB, MEDIUM_BLOB, LONG_BLOB -> true;
      default -> false;
    };
  }
}
