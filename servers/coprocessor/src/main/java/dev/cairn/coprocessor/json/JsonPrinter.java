package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.number.Reals;
import dev.cairn.coprocessor.time.TimeValues;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;

/// Prints a value as TiDB does.
public final class JsonPrinter {
  private static final int TIME_DIGITS = 6;
  private static final double PLAIN_MIN = 1e-15;
  private static final double PLAIN_LIMIT = 1e15;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private boolean hasInfinity;

  private JsonPrinter() {}

  /// The text in UTF-8. As in TiDB, it is empty if the value contains an infinite number.
  public static byte[] print(JsonValue value) {
    var printer = new JsonPrinter();
    printer.value(value);
    return printer.hasInfinity ? new byte[0] : printer.out.toByteArray();
  }

  private void value(JsonValue value) {
    switch (value.type()) {
      case OBJECT, ARRAY -> container(value);
      case LITERAL -> ascii(value.isNull() ? "null" : String.valueOf(value.isTrue()));
      case INTEGER -> ascii(Long.toString(value.longValue()));
      case UNSIGNED -> ascii(Long.toUnsignedString(value.longValue()));
      case DOUBLE -> real(value.doubleValue());
      case STRING -> string(value.content());
      case OPAQUE ->
          quoted(
              "base64:type"
                  + value.opaqueType()
                  + ":"
                  + Base64.getEncoder().encodeToString(value.content()));
      case DATE, DATETIME, TIMESTAMP -> quoted(value.dateTime(TIME_DIGITS).toString());
      case TIME -> quoted(TimeValues.format(value.longValue(), TIME_DIGITS));
    }
  }

  private void container(JsonValue value) {
    out.write(value.isObject() ? '{' : '[');
    for (int i = 0; i < value.count(); i++) {
      if (i > 0) {
        ascii(", ");
      }
      if (value.isObject()) {
        string(value.key(i));
        ascii(": ");
      }
      value(value.child(i));
    }
    out.write(value.isObject() ? '}' : ']');
  }

  private void real(double value) {
    if (Double.isInfinite(value)) {
      hasInfinity = true;
    } else {
      ascii(number(value));
    }
  }

  /// The fewest digits that identify `value`, always with a decimal point or an exponent.
  private static String number(double value) {
    double magnitude = Math.abs(value);
    if (magnitude == 0) {
      return Double.toString(value);
    }
    var digits = Reals.shortest(value);
    if (magnitude >= PLAIN_MIN && magnitude < PLAIN_LIMIT) {
      return digits.setScale(Math.max(1, digits.scale())).toPlainString();
    }
    int exponent = digits.precision() - digits.scale() - 1;
    return digits.scaleByPowerOfTen(-exponent).toPlainString() + "e" + exponent;
  }

  private void string(byte[] text) {
    out.write('"');
    for (int i = 0; i < text.length; ) {
      int length = Utf8.widthAt(text, i);
      int character = Utf8.codePointAt(text, i, length);
      switch (character) {
        case '"', '\\' -> ascii("\\" + (char) character);
        case '\b' -> ascii("\\b");
        case '\f' -> ascii("\\f");
        case '\n' -> ascii("\\n");
        case '\r' -> ascii("\\r");
        case '\t' -> ascii("\\t");
        case 0x2028, 0x2029 -> escape(character);
        default -> {
          if (character < ' ' || (character == Utf8.REPLACEMENT && length == 1)) {
            escape(character);
          } else {
            out.write(text, i, length);
          }
        }
      }
      i += length;
    }
    out.write('"');
  }

  private void escape(int character) {
    ascii("\\u" + HexFormat.of().toHexDigits((char) character));
  }

  private void quoted(String text) {
    ascii('"' + text + '"');
  }

  private void ascii(String text) {
    out.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
  }
}
