package dev.cairn.coprocessor.collation;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/// TiDB's GBK: the characters that had one or two bytes in GB 18030-2000, without private use
/// characters. The JDK's charset of that name is older, and differs in about 80 characters.
final class Gbk {
  static final Charset GB18030 = Charset.forName("GB18030");

  private static final int EURO_SIGN = 0x20AC;

  /// What GB 18030 makes of the bytes A3 A0, which GBK reads as a second ideographic space.
  private static final char SECOND_SPACE = 0xE5E5;

  private static final char IDEOGRAPHIC_SPACE = 0x3000;

  /// The one or two bytes of each character, or 0.
  private static final char[] CODES = codes();

  private Gbk() {}

  private static char[] codes() {
    var codes = new char[Character.MAX_VALUE + 1];
    for (int c = 0; c < codes.length; c++) {
      var bytes = Character.toString(c).getBytes(GB18030);
      if (c < 0x80) {
        codes[c] = (char) c;
      } else if (bytes.length == 2 && !isExcluded(c)) {
        codes[c] = ByteBuffer.wrap(bytes).getChar();
      }
    }
    return codes;
  }

  /// The ranges got their two bytes in the editions of 2005 and 2022.
  private static boolean isExcluded(int c) {
    return Character.getType(c) == Character.PRIVATE_USE
        || c == EURO_SIGN
        || c == 0x1E3F
        || (c >= 0x9FB4 && c <= 0x9FBB)
        || (c >= 0xFE10 && c <= 0xFE19);
  }

  static boolean contains(int c) {
    return c == 0 || (c < CODES.length && CODES[c] != 0);
  }

  /// The bytes of the first `end` bytes of `text`, with `?` for each character that GBK lacks.
  static byte[] encode(byte[] text, int end) {
    var bytes = new ByteArrayOutputStream(end);
    for (int offset = 0; offset < end; ) {
      int width = Utf8.widthAt(text, offset);
      int c = Utf8.codePointAt(text, offset, width);
      int code = contains(c) ? CODES[c] : '?';
      if (code > 0xFF) {
        bytes.write(code >> 8);
      }
      bytes.write(code);
      offset += width;
    }
    return bytes.toByteArray();
  }

  /// Turns text that was decoded as GB 18030 into that of GBK, or null if it is not GBK. TiDB reads
  /// the euro sign, although it does not write it.
  static @Nullable String restrict(String decoded) {
    var text = decoded.replace(SECOND_SPACE, IDEOGRAPHIC_SPACE);
    return text.codePoints().allMatch(c -> contains(c) || c == EURO_SIGN) ? text : null;
  }
}
