package dev.cairn.coprocessor.function.json;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.decimal.DecimalParser;
import dev.cairn.coprocessor.json.JsonOrder;
import dev.cairn.coprocessor.json.JsonPrinter;
import dev.cairn.coprocessor.json.JsonType;
import dev.cairn.coprocessor.json.JsonValue;
import dev.cairn.coprocessor.number.NumberText;
import dev.cairn.coprocessor.number.Reals;
import java.nio.charset.StandardCharsets;

/// Converts JSON values to SQL numbers. A value that is not a number, a string or a boolean counts
/// as a truncation and gives zero.
final class JsonNumbers {
  private JsonNumbers() {}

  static long toInteger(JsonValue value, boolean unsigned, EvalContext context) {
    return switch (value.type()) {
      case INTEGER, UNSIGNED -> fitInteger(value, unsigned, context);
      case DOUBLE ->
          unsigned
              ? Reals.toUnsigned(value.doubleValue(), context)
              : Reals.toSigned(value.doubleValue(), context);
      case STRING -> RoundedText.toInteger(value.content(), context);
      default -> other(value, "INTEGER", context);
    };
  }

  static double toReal(JsonValue value, EvalContext context) {
    return switch (value.type()) {
      case INTEGER, UNSIGNED, DOUBLE -> JsonOrder.toDouble(value);
      case STRING -> NumberText.toDouble(value.content(), false, context);
      default -> other(value, "FLOAT", context);
    };
  }

  static Decimal toDecimal(JsonValue value, EvalContext context) {
    return switch (value.type()) {
      case INTEGER -> Decimal.of(value.longValue());
      case UNSIGNED -> Decimal.ofUnsigned(value.longValue());
      case DOUBLE ->
          parseDecimal(
              Reals.toGeneralString(value.doubleValue()).getBytes(StandardCharsets.US_ASCII),
              context);
      case STRING -> parseDecimal(value.content(), context);
      default -> Decimal.of(other(value, "DECIMAL", context));
    };
  }

  static SqlException truncated(String type, JsonValue value) {
    return SqlException.truncated(
        type, new String(JsonPrinter.print(value), StandardCharsets.UTF_8));
  }

  private static long fitInteger(JsonValue value, boolean unsigned, EvalContext context) {
    long bits = value.longValue();
    if (bits < 0 && value.type() == JsonType.UNSIGNED && !unsigned) {
      context.onTruncation(overflow(Long.toUnsignedString(bits)));
      return Long.MAX_VALUE;
    }
    boolean isNegative = bits < 0 && value.type() == JsonType.INTEGER;
    if (isNegative && unsigned && context.has(EvalContext.Flag.IN_INSERT)) {
      context.onTruncation(overflow(Long.toString(bits)));
      return 0;
    }
    return bits;
  }

  private static SqlException overflow(String value) {
    return new SqlException(1690, "constant " + value + " overflows bigint");
  }

  /// TiDB reports some of these errors without filling in their messages.
  @SuppressWarnings("OrphanedFormatString")
  private static Decimal parseDecimal(byte[] text, EvalContext context) {
    var parsed = DecimalParser.parse(text);
    switch (parsed.loss()) {
      case NONE -> {}
      case TRUNCATED ->
          context.onTruncation(new SqlException(1265, "Data truncated for column '%s' at row %d"));
      case NOT_A_NUMBER ->
          context.onTruncation(
              SqlException.truncated(
                  "DECIMAL",
                  new String(text, StandardCharsets.UTF_8).replaceFirst("^[ \t]*[+-]?", "")));
      case OVERFLOW -> context.onTruncation(SqlException.outOfRange("%s", "%s"));
      case BAD_EXPONENT -> context.onTruncation(new SqlException(8029, "Bad Number"));
    }
    return parsed.value();
  }

  private static int other(JsonValue value, String type, EvalContext context) {
    if (value.type() != JsonType.LITERAL || value.isNull()) {
      context.onTruncation(truncated(type, value));
    }
    return value.isTrue() ? 1 : 0;
  }
}
