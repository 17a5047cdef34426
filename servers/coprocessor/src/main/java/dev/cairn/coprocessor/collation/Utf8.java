package dev.cairn.coprocessor.collation;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/// UTF-8 as Go reads it: each byte that does not start a valid sequence is one character, U+FFFD.
/// The JDK's decoder differs, since it replaces a whole truncated sequence with one character.
public final class Utf8 {
  public static final int REPLACEMENT = 0xFFFD;
  private static final int WIDTH_MAX = 4;

  private Utf8() {}

  /// The number of bytes of the character at `offset`: 1 for an invalid byte.
  public static int widthAt(byte[] text, int offset) {
    return text[offset] >= 0 ? 1 : multiByteWidthAt(text, offset);
  }

  private static int multiByteWidthAt(byte[] text, int offset) {
    int lead = text[offset] & 0xFF;
    int width = lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
    if (lead < 0xC2 || lead > 0xF4 || width > text.length - offset) {
      return 1;
    }
    // These bounds exclude overlong forms, surrogates and values above U+10FFFF.
    int secondMin = lead == 0xE0 ? 0xA0 : lead == 0xF0 ? 0x90 : 0x80;
    int secondMax = lead == 0xED ? 0x9F : lead == 0xF4 ? 0x8F : 0xBF;
    int second = text[offset + 1] & 0xFF;
    if (second < secondMin || second > secondMax) {
      return 1;
    }
    for (int i = 2; i < width; i++) {
      if ((text[offset + i] & 0xC0) != 0x80) {
        return 1;
      }
    }
    return width;
  }

  /// The character at `offset`, whose [width][#widthAt] is given.
  public static int codePointAt(byte[] text, int offset, int width) {
    if (width == 1) {
      return text[offset] >= 0 ? text[offset] : REPLACEMENT;
    }
    int codePoint = text[offset] & (0x7F >> width);
    for (int i = 1; i < width; i++) {
      codePoint = codePoint << 6 | (text[offset + i] & 0x3F);
    }
    return codePoint;
  }

  /// The offset of the first invalid byte, or the length.
  public static int validLength(byte[] text) {
    int offset = 0;
    while (offset < text.length) {
      int width = widthAt(text, offset);
      if (width == 1 && text[offset] < 0) {
        break;
      }
      offset += width;
    }
    return offset;
  }

  public static boolean isValid(byte[] text) {
    return validLength(text) == text.length;
  }

  /// The number of characters.
  public static int count(byte[] text) {
    int count = 0;
    for (int offset = 0; offset < text.length; offset += widthAt(text, offset)) {
      count++;
    }
    return count;
  }

  /// The offset `characters` characters after the offset `from`, or the length if there are fewer.
  public static int skip(byte[] text, int from, long characters) {
    int offset = from;
    for (long i = 0; i < characters && offset < text.length; i++) {
      offset += widthAt(text, offset);
    }
    return offset;
  }

  /// `text` with each invalid byte replaced by U+FFFD; the same array if there is none.
  public static byte[] repair(byte[] text) {
    return isValid(text) ? text : map(text, IntUnaryOperator.identity());
  }

  /// Replaces each character.
  public static byte[] map(byte[] text, IntUnaryOperator mapping) {
    var result = new byte[text.length];
    int length = 0;
    for (int offset = 0; offset < text.length; ) {
      int width = widthAt(text, offset);
      int mapped = mapping.applyAsInt(codePointAt(text, offset, width));
      if (length + widthOf(mapped) > result.length) {
        result = Arrays.copyOf(result, result.length + result.length / 2 + WIDTH_MAX);
      }
      length = put(mapped, result, length);
      offset += width;
    }
    return length == result.length ? result : Arrays.copyOf(result, length);
  }

  private static int widthOf(int codePoint) {
    return codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
  }

  /// Returns the offset after the character.
  private static int put(int codePoint, byte[] target, int offset) {
    int width = widthOf(codePoint);
    int rest = codePoint;
    for (int i = width - 1; i > 0; i--) {
      target[offset + i] = (byte) (0x80 | (rest & 0x3F));
      rest >>= 6;
    }
    target[offset] = (byte) (width == 1 ? rest : 0xFF00 >> width | rest);
    return offset + width;
  }
}
