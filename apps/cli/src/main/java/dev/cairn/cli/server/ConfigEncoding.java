package dev.cairn.cli.server;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Decodes a configuration file: UTF-8, or UTF-16 with a byte order mark, as Windows tools write
/// it.
final class ConfigEncoding {
  private static final char BYTE_ORDER_MARK = 0xFEFF;

  private ConfigEncoding() {}

  /// Other encodings are refused, because a guess could change a path or a label.
  static String decode(String name, byte[] bytes) {
    var decoded = CharBuffer.allocate(bytes.length);
    var result = charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true);
    var text = decoded.flip().toString();
    int nul = text.indexOf(0);
    if (result.isError() || nul >= 0) {
      long line =
          1 + text.chars().limit(nul >= 0 ? nul : text.length()).filter(c -> c == '\n').count();
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          name + ":" + line + ": the file is not UTF-8; save it as UTF-8");
    }
    return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
  }

  private static Charset charset(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    return mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
  }
}
