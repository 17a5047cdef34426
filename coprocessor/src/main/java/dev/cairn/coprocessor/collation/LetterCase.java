package dev.cairn.coprocessor.collation;

import dev.cairn.coprocessor.context.RequestException;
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
          case GBK, GB18030 ->
              throw RequestException.unsupported("changing case in " + characterSet.sqlName());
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

  private int map(int codePoint) {
    int mapped =
        this == UPPER ? Character.toUpperCase(codePoint) : Character.toLowerCase(codePoint);
    return isNewerThanTiDb(codePoint) || isNewerThanTiDb(mapped) ? codePoint : mapped;
  }

  /// The cased letters that the JDK knows from Unicode 16; TiDB has Unicode 15.
  private static boolean isNewerThanTiDb(int c) {
    return (c >= 0x1C89 && c <= 0x1C8A)
        || (c >= 0xA7CB && c <= 0xA7CD)
        || (c >= 0xA7DA && c <= 0xA7DC)
        || (c >= 0x10D50 && c <= 0x10D85);
  }
}
