package dev.cairn.base.bytes;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Formats bytes for display: printable ASCII unchanged, `\\` for a backslash, `\xHH` otherwise.
public final class Printable {
  private static final char[] HEX = "0123456789ABCDEF".toCharArray();

  private Printable() {}

  /// The printable form of user data, enclosed in `‹›` so that logs can redact it.
  public static String marked(byte[] bytes) {
    return "‹" + of(bytes) + "›";
  }

  /// Like [#of], but visible UTF-8 characters are not escaped.
  public static String readable(byte[] bytes) {
    var out = new StringBuilder(bytes.length);
    int escapeFrom = 0;
    int offset = 0;
    while (offset < bytes.length) {
      int length = visibleMultibyteLength(bytes, offset);
      if (length == 0) {
        offset++;
      } else {
        out.append(of(Arrays.copyOfRange(bytes, escapeFrom, offset)));
        out.append(new String(bytes, offset, length, StandardCharsets.UTF_8));
        offset += length;
        escapeFrom = offset;
      }
    }
    return out.append(of(Arrays.copyOfRange(bytes, escapeFrom, offset))).toString();
  }

  /// The printable form of `bytes`.
  public static String of(byte[] bytes) {
    var out = new StringBuilder(bytes.length + 8);
    for (byte b : bytes) {
      if (b == '\\') {
        out.append("\\\\");
      } else if (b >= 0x20 && b < 0x7f) {
        out.append((char) b);
      } else {
        out.append("\\x").append(HEX[(b >> 4) & 0xf]).append(HEX[b & 0xf]);
      }
    }
    return out.toString();
  }

  /// The length of the visible non-ASCII character at `offset`, or 0 if there is none.
  private static int visibleMultibyteLength(byte[] bytes, int offset) {
    // The number of leading one bits is the length of a UTF-8 sequence.
    int length = Integer.numberOfLeadingZeros(~bytes[offset] & 0xff) - 24;
    if (length < 2 || length > 4 || offset + length > bytes.length) {
      return 0;
    }
    int character = new String(bytes, offset, length, StandardCharsets.UTF_8).codePointAt(0);
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.UNASSIGNED,
          Character.PRIVATE_USE,
          Character.SPACE_SEPARATOR,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          0;
      // An invalid sequence decodes to U+FFFD.
      default -> character == 0xfffd ? 0 : length;
    };
  }
}
