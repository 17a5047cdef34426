package dev.cairn.coprocessor.collation;

import dev.cairn.coprocessor.type.SqlType;
import java.util.Locale;

/// The character sets that TiDB offers.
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
}
