package dev.cairn.cli.raw;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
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

  /// Formats `bytes` so that [#parse] accepts them.
  public String format(ByteString bytes) {
    var array = bytes.toByteArray();
    return hex ? HEX.formatHex(array) : Printable.of(array);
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
