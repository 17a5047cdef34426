package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Selects fields of a fixed layout.
///
/// ```
/// selector = type "@" offset
/// type     = ("u" | "i") "8" | (("u" | "i") ("16" | "32" | "64") | "f32" | "f64") ("be" | "le")
///          | "bit" 0..7 | "text" length
/// ```
final class BinaryDecoder implements Decoder {
  private static final Pattern VALID =
      Pattern.compile(
          "([ui]8|([ui](16|32|64)|f32|f64)[bl]e|bit[0-7]|text[1-9][0-9]{0,2})@[0-9]{1,7}");
  private static final Pattern PARTS = Pattern.compile("([a-z]+)([0-9]+)([a-z]*)@([0-9]+)");

  @Override
  public String name() {
    return "binary";
  }

  @Override
  public void check(String selector) {
    checkArgument(
        VALID.matcher(selector).matches(),
        "'%s' is not a type and an offset such as u8@0, i16be@2, f32le@4, bit0@8 or text6@9",
        selector);
  }

  @Override
  public Fields decode(byte[] payload) {
    return selector -> read(payload, PARTS.matcher(selector).results().findFirst().orElseThrow());
  }

  private static String read(byte[] payload, MatchResult selector) {
    var type = selector.group(1);
    int size = Integer.parseInt(selector.group(2));
    int start = Integer.parseInt(selector.group(4));
    int end = start + (type.equals("text") ? size : Math.max(1, size / Byte.SIZE));
    checkArgument(
        end <= payload.length, "%s bytes are too few for %s", payload.length, selector.group());
    var bytes = Arrays.copyOfRange(payload, start, end);
    if (selector.group(3).equals("le")) {
      Bytes.reverse(bytes);
    }
    return switch (type) {
      case "u" -> new BigInteger(1, bytes).toString();
      case "i" -> new BigInteger(bytes).toString();
      case "f" ->
          size == Float.SIZE
              ? Float.toString(ByteBuffer.wrap(bytes).getFloat())
              : Double.toString(ByteBuffer.wrap(bytes).getDouble());
      case "bit" -> Integer.toString((bytes[0] >> size) & 1);
      default -> text(bytes);
    };
  }

  /// Ends at the first zero byte.
  private static String text(byte[] bytes) {
    int zero = Bytes.indexOf(bytes, (byte) 0);
    int length = zero < 0 ? bytes.length : zero;
    checkArgument(Utf8.isWellFormed(bytes, 0, length), "a text field is not UTF-8");
    return new String(bytes, 0, length, StandardCharsets.UTF_8).stripTrailing();
  }
}
