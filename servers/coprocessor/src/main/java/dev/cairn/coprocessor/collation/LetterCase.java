package dev.cairn.coprocessor.collation;

import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;

/// Converts strings to one case, character by character, so that `ß` stays as it is.
public enum LetterCase {
  UPPER,
  LOWER;

  /// The conversion of strings in `characterSet`.
  public UnaryOperator<byte[]> converter(CharacterSet characterSet) {
    IntUnaryOperator mapping =
        switch (characterSet) {
          case BINARY, ASCII, LATIN1, UTF8, UTF8MB4 -> this::map;
          case GBK -> this::mapWithinGbk;
          case GB18030 ->
              (this == UPPER ? CodePointTable.GB18030_UPPER : CodePointTable.GB18030_LOWER)::map;
        };
    return text -> convert(text, mapping);
  }

  private byte[] convert(byte[] text, IntUnaryOperator mapping) {
    int first = this == UPPER ? 'a' : 'A';
    var result = new byte[text.length];
    for (int i = 0; i < text.length; i++) {
      byte b = text[i];
      if (b < 0) {
        return Utf8.map(text, mapping);
      }
      result[i] = b >= first && b < first + 26 ? (byte) (b ^ 0x20) : b;
    }
    return result;
  }

  private int map(int c) {
    return this == UPPER ? Unicode15.toUpperCase(c) : Unicode15.toLowerCase(c);
  }

  /// GBK has the accented letters of pinyin and two Roman numerals in one case only.
  private int mapWithinGbk(int c) {
    return "àáèéêìíòóùúüāēěīńňōūǎǐǒǔǖǘǚǜⅪⅫ".indexOf(c) >= 0 ? c : map(c);
  }
}
