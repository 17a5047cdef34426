package dev.cairn.coprocessor.collation;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Converts between the UTF-8 in which TiDB holds text and the bytes of a character set.
public final class Transcoder {
  private final CharacterSet characterSet;

  public Transcoder(CharacterSet characterSet) {
    if (characterSet == CharacterSet.GBK || characterSet == CharacterSet.GB18030) {
      throw RequestException.unsupported("conversion of character set " + characterSet.sqlName());
    }
    this.characterSet = characterSet;
  }

  /// The bytes of `text`, or throws [SqlException] if the character set lacks a character.
  public byte[] encode(byte[] text) {
    if (decode(text) == null) {
      throw new SqlException(1300, "Invalid " + characterSet.sqlName() + " character string");
    }
    return text;
  }

  /// The text of `bytes`, or null if they are invalid.
  public byte @Nullable [] decode(byte[] bytes) {
    return switch (characterSet) {
      case BINARY, LATIN1 -> bytes;
      case ASCII -> IntStream.range(0, bytes.length).allMatch(i -> bytes[i] >= 0) ? bytes : null;
      default -> Utf8.isValid(bytes) ? bytes : null;
    };
  }
}
