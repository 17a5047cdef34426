package dev.cairn.coprocessor.json;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/// Reads UTF-8 as TiDB does: each byte of an invalid sequence is one invalid character.
final class Utf8 {
  static final int INVALID = -1;
  static final int REPLACEMENT = 0xfffd;

  private Utf8() {}

  /// The code point at `position`, or [#INVALID].
  static int decode(byte[] text, int position) {
    int first = text[position];
    if (first >= 0) {
      return first;
    }
    int length = Integer.numberOfLeadingZeros(~first << 24);
    if (length < 2 || length > 4 || position + length > text.length) {
      return INVALID;
    }
    int character = first & (0x7f >> length);
    for (int i = 1; i < length; i++) {
      if ((text[position + i] & 0xc0) != 0x80) {
        return INVALID;
      }
      character = character << 6 | (text[position + i] & 0x3f);
    }
    boolean isValid =
        length(character) == length
            && character <= Character.MAX_CODE_POINT
            && !isSurrogate(character);
    return isValid ? character : INVALID;
  }

  static int length(int character) {
    if (character < 0x800) {
      return character < 0x80 ? 1 : 2;
    }
    return character < 0x10000 ? 3 : 4;
  }

  static boolean isSurrogate(int character) {
    return character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE;
  }

  static void write(int character, ByteArrayOutputStream out) {
    if (character < 0x80) {
      out.write(character);
    } else {
      out.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
    }
  }
}
