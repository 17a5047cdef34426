package dev.cairn.cli.raw;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// Parses and formats keys and values for the command line: UTF-8 text in which `\xHH` is any byte
/// and `\\` a backslash, or hexadecimal.
public record KeyText(boolean hex) {
  private static final HexFormat HEX = HexFormat.of();

  /// Parses `text`; `argumentName` names the argument in an error.
  public ByteString parse(String text, String argumentName) {
    try {
      return ByteString.copyFrom(hex ? HEX.parseHex(text) : unescape(text));
    } catch (IllegalArgumentException e) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, argumentName + " \"" + text + "\": " + e.getMessage(), e);
    }
  }

  /// Like [#parse], as an array.
  public byte[] bytes(String text, String argumentName) {
    return parse(text, argumentName).toByteArray();
  }

  /// Formats `bytes` so that [#parse] accepts them.
  public String format(ByteString bytes) {
    return format(bytes.toByteArray());
  }

  /// The same, for an array. Visible UTF-8 characters are not escaped.
  public String format(byte[] bytes) {
    if (hex) {
      return HEX.formatHex(bytes);
    }
    var out = new StringBuilder(bytes.length);
    int escapeFrom = 0;
    int offset = 0;
    while (offset < bytes.length) {
      int length = visibleMultibyteLength(bytes, offset);
      if (length == 0) {
        offset++;
      } else {
        out.append(Printable.of(Arrays.copyOfRange(bytes, escapeFrom, offset)));
        out.append(new String(bytes, offset, length, StandardCharsets.UTF_8));
        offset += length;
        escapeFrom = offset;
      }
    }
    return out.append(Printable.of(Arrays.copyOfRange(bytes, escapeFrom, offset))).toString();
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

  private static byte[] unescape(String text) {
    var out = new ByteArrayOutputStream();
    int offset = 0;
    while (offset < text.length()) {
      int backslash = text.indexOf('\\', offset);
      int end = backslash < 0 ? text.length() : backslash;
      out.writeBytes(text.substring(offset, end).getBytes(StandardCharsets.UTF_8));
      offset = end;
      if (backslash >= 0) {
        if (text.startsWith("\\\\", offset)) {
          out.write('\\');
          offset += 2;
        } else if (text.startsWith("\\x", offset) && text.length() >= offset + 4) {
          out.write(HexFormat.fromHexDigits(text, offset + 2, offset + 4));
          offset += 4;
        } else {
          throw new IllegalArgumentException("a backslash must start \\xHH or \\\\");
        }
      }
    }
    return out.toByteArray();
  }
}
