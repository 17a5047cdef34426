package dev.cairn.coprocessor.collation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.type.SqlType;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The character sets that TiDB offers, and the conversions between their bytes and the UTF-8 in
/// which TiDB holds text. Its latin1 takes any bytes, and converts nothing.
public enum CharacterSet {
  BINARY,
  ASCII,
  LATIN1,
  UTF8,
  UTF8MB4,
  GBK,
  GB18030;

  /// The character set of the type's collation, even if Cairn cannot compare in that collation.
  public static CharacterSet of(SqlType type) {
    return CollationId.of(type).characterSet;
  }

  public String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The bytes of `text`, or throws [SqlException] for a character that the set lacks.
  public byte[] encode(byte[] text) {
    for (int offset = 0; offset < text.length; ) {
      int width = Utf8.widthAt(text, offset);
      if (!contains(text, offset, width)) {
        var shown = HexFormat.of().withUpperCase().formatHex(text, offset, offset + width);
        throw new SqlException(
            1300, "Invalid %s character string: '%s'".formatted(sqlName(), shown));
      }
      offset += width;
    }
    return switch (this) {
      case BINARY, ASCII, LATIN1, UTF8, UTF8MB4 -> text;
      case GBK -> Gbk.encode(text, text.length);
      case GB18030 -> new String(text, UTF_8).getBytes(Gbk.GB18030);
    };
  }

  private boolean contains(byte[] text, int offset, int width) {
    return switch (this) {
      case BINARY, LATIN1 -> true;
      case ASCII -> text[offset] >= 0;
      case UTF8, UTF8MB4, GB18030 -> width > 1 || text[offset] >= 0;
      case GBK -> Gbk.contains(Utf8.codePointAt(text, offset, width));
    };
  }

  /// The text of `bytes`, or null if they are invalid.
  public byte @Nullable [] decode(byte[] bytes) {
    return switch (this) {
      case BINARY, LATIN1 -> bytes;
      case ASCII -> IntStream.range(0, bytes.length).allMatch(i -> bytes[i] >= 0) ? bytes : null;
      case UTF8, UTF8MB4 -> Utf8.isValid(bytes) ? bytes : null;
      case GBK, GB18030 -> decodeChinese(bytes);
    };
  }

  private byte @Nullable [] decodeChinese(byte[] bytes) {
    try {
      var decoded = Gbk.GB18030.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      var text = this == GBK ? Gbk.restrict(decoded) : decoded;
      return text == null ? null : text.getBytes(UTF_8);
    } catch (CharacterCodingException _) {
      return null;
    }
  }
}
