package dev.cairn.dashboard;

import dev.cairn.base.bytes.Key;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// Parses the key of a Region search. Bad input throws [IllegalArgumentException].
final class SearchKey {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|\\\\)");

  private SearchKey() {}

  /// Reverses [dev.cairn.base.bytes.Printable#readable]. Any other character stands for its UTF-8
  /// bytes.
  static Key ofText(String text) {
    var bytes = new ByteArrayOutputStream();
    var escape = ESCAPE.matcher(text);
    int done = 0;
    for (int next = text.indexOf('\\'); next >= 0; next = text.indexOf('\\', done)) {
      if (!escape.region(next, text.length()).lookingAt()) {
        throw new IllegalArgumentException(
            "invalid escape at position %d of the key; write \\xHH for a byte or \\\\ for a backslash"
                .formatted(next + 1));
      }
      bytes.writeBytes(text.substring(done, next).getBytes(StandardCharsets.UTF_8));
      bytes.write(escape.group(1) == null ? '\\' : HexFormat.fromHexDigits(escape.group(1)));
      done = escape.end();
    }
    bytes.writeBytes(text.substring(done).getBytes(StandardCharsets.UTF_8));
    return Key.of(bytes.toByteArray());
  }

  static Key ofHex(String digits) {
    try {
      return Key.of(HexFormat.of().parseHex(digits.strip()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "a hex key must be pairs of hexadecimal digits, not '" + digits + "'", e);
    }
  }
}
