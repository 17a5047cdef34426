package dev.cairn.coprocessor.collation;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.SqlType;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The collations that TiDB offers, with MySQL's ids.
enum CollationId {
  BINARY(63, CharacterSet.BINARY, Collation.BINARY),
  ASCII_BIN(65, CharacterSet.ASCII, Collation.PADDED_BIN),
  LATIN1_BIN(47, CharacterSet.LATIN1, Collation.PADDED_BIN),
  UTF8_BIN(83, CharacterSet.UTF8, Collation.PADDED_BIN),
  UTF8_GENERAL_CI(33, CharacterSet.UTF8, Collation.GENERAL_CI),
  UTF8_UNICODE_CI(192, CharacterSet.UTF8, Collation.UNICODE_CI),
  UTF8MB4_BIN(46, CharacterSet.UTF8MB4, Collation.PADDED_BIN),
  UTF8MB4_0900_BIN(309, CharacterSet.UTF8MB4, Collation.UNPADDED_BIN),
  UTF8MB4_GENERAL_CI(45, CharacterSet.UTF8MB4, Collation.GENERAL_CI),
  UTF8MB4_UNICODE_CI(224, CharacterSet.UTF8MB4, Collation.UNICODE_CI),
  UTF8MB4_0900_AI_CI(255, CharacterSet.UTF8MB4, Collation.UNICODE_0900_AI_CI),
  UTF8MB4_ZH_PINYIN_TIDB_AS_CS(2048, CharacterSet.UTF8MB4, null),
  GBK_BIN(87, CharacterSet.GBK, Collation.GBK_BIN),
  GBK_CHINESE_CI(28, CharacterSet.GBK, Collation.GBK_CHINESE_CI),
  GB18030_MIXED(SqlType.MIXED_GB18030_ID, CharacterSet.GB18030, Collation.PADDED_BIN),
  GB18030_BIN(249, CharacterSet.GB18030, Collation.GB18030_BIN),
  GB18030_CHINESE_CI(248, CharacterSet.GB18030, Collation.GB18030_CHINESE_CI);

  private static final CollationId[] ALL = values();

  private final int id;
  final CharacterSet characterSet;

  /// Null for a collation that TiDB names but does not implement.
  final @Nullable Collation collation;

  CollationId(int id, CharacterSet characterSet, @Nullable Collation collation) {
    this.id = id;
    this.characterSet = characterSet;
    this.collation = collation;
  }

  static CollationId of(SqlType type) {
    long id = Math.abs((long) type.collation());
    for (var candidate : ALL) {
      if (candidate.id == id) {
        return candidate;
      }
    }
    throw RequestException.unsupported("collation " + id);
  }

  String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
