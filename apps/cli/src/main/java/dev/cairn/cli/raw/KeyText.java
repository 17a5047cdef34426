package dev.cairn.cli.raw;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// Parses and formats keys and values for the command line: UTF-8 text in which `\xHH` is any byte
/// and `\\` a backslash, or hexadecimal.
public record KeyText(boolean hex) {
  private static final HexFormat HEX = HexFormat.of();
  static final int SLICE_BYTES = 64 << 10;
  private static final int CONTINUATION_BYTES_MAX = 3;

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
    return hex ? HEX.formatHex(bytes) : Printable.readable(bytes);
  }

  /// Prints `start` and the formatted bytes as one line. The text of a large value would take many
  /// times its size, so it is formatted in slices.
  public void say(String start, byte[] bytes, Console console) {
    console.out().print(start);
    int from = 0;
    while (bytes.length - from > SLICE_BYTES) {
      int to = characterStart(bytes, from + SLICE_BYTES);
      console.out().print(format(Arrays.copyOfRange(bytes, from, to)));
      from = to;
    }
    console.say(format(Arrays.copyOfRange(bytes, from, bytes.length)));
  }

  /// An offset at or just before this one that is not within a UTF-8 sequence.
  private static int characterStart(byte[] bytes, int offset) {
    for (int back = 0; back <= CONTINUATION_BYTES_MAX; back++) {
      if ((bytes[offset - back] & 0xC0) != 0x80) {
        return offset - back;
      }
    }
    return offset;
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
