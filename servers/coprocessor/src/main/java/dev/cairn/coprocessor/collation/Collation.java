package dev.cairn.coprocessor.collation;

import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.Arrays;

/// An order of strings. Collations that differ only in their character set share a constant.
public enum Collation {
  /// `binary`: a string is a sequence of bytes.
  BINARY,
  /// `utf8mb4_0900_bin`, and every collation of a cluster that compares all strings as bytes.
  UNPADDED_BIN,
  /// The `_bin` collations of utf8mb4, utf8, ascii and latin1, which ignore trailing spaces.
  PADDED_BIN,
  /// `utf8mb4_general_ci` and `utf8_general_ci`, which also ignore case and most accents.
  GENERAL_CI,
  /// `gbk_bin`: the order of the GBK bytes, without trailing spaces.
  GBK_BIN,
  /// `utf8mb4_unicode_ci` and `utf8_unicode_ci`: the primary weights of the Unicode Collation
  /// Algorithm (UCA) 4.0.0, without trailing spaces.
  UNICODE_CI,
  /// `utf8mb4_0900_ai_ci`: the primary weights of UCA 9.0.0. Trailing spaces count.
  UNICODE_0900_AI_CI,
  /// `gbk_chinese_ci`: Chinese characters by pinyin, without case and trailing spaces.
  GBK_CHINESE_CI,
  /// `gb18030_bin`: the order of the GB 18030 bytes, without trailing spaces.
  GB18030_BIN,
  /// `gb18030_chinese_ci`: like `gbk_chinese_ci`, for all of Unicode.
  GB18030_CHINESE_CI;

  /// In LIKE, a character of `unicode_ci` with a longer weight matches only itself.
  private static final int MATCHED_WEIGHT_BYTES_MAX = 8;

  /// The type's collation, or throws [RequestException] with the name of one that Cairn lacks.
  public static Collation of(SqlType type) {
    if (type.collation() >= 0) {
      return UNPADDED_BIN;
    }
    var id = CollationId.of(type);
    if (id.collation == null) {
      throw RequestException.unsupported("collation " + id.sqlName());
    }
    return id.collation;
  }

  /// Whether an index key does not determine the column's value, so that the index entry also holds
  /// the value or, if [#isPaddedBin], its number of trailing spaces. Works for every collation.
  public static boolean needsRestoredData(SqlType column) {
    if (column.collation() >= 0 || column.evalType() != EvalType.STRING) {
      return false;
    }
    var collation = CollationId.of(column).collation;
    if (collation == PADDED_BIN) {
      return column.code() == TypeCode.VARCHAR || column.code() == TypeCode.VAR_STRING;
    }
    return collation != BINARY && collation != UNPADDED_BIN;
  }

  /// Whether the type's collation is [#PADDED_BIN]. Works for every collation.
  public static boolean isPaddedBin(SqlType type) {
    return type.collation() < 0 && CollationId.of(type).collation == PADDED_BIN;
  }

  /// Whether the type's collation ignores case. Works for every collation.
  public static boolean ignoresCase(SqlType type) {
    return CollationId.of(type).sqlName().endsWith("_ci");
  }

  /// Whether trailing spaces are ignored.
  public boolean padsSpaces() {
    return this != BINARY && this != UNPADDED_BIN && this != UNICODE_0900_AI_CI;
  }

  /// Returns -1, 0 or 1.
  public int compare(byte[] a, byte[] b) {
    int aEnd = significantLength(a);
    int bEnd = significantLength(b);
    return Integer.signum(
        switch (this) {
          case BINARY, UNPADDED_BIN, PADDED_BIN -> Arrays.compareUnsigned(a, 0, aEnd, b, 0, bEnd);
          case GENERAL_CI -> compareWeights(a, aEnd, b, bEnd);
          case GBK_BIN -> Arrays.compareUnsigned(Gbk.encode(a, aEnd), Gbk.encode(b, bEnd));
          case UNICODE_CI, UNICODE_0900_AI_CI, GB18030_BIN ->
              variableWeights().compareKeys(a, aEnd, b, bEnd);
          case GBK_CHINESE_CI, GB18030_CHINESE_CI ->
              variableWeights().compareCharacters(a, aEnd, b, bEnd);
        });
  }

  /// The bytes that stand for `text` in an index key: equal for equal strings, and in their order.
  /// May be `text` itself.
  public byte[] sortKey(byte[] text) {
    int end = significantLength(text);
    return switch (this) {
      case BINARY, UNPADDED_BIN, PADDED_BIN -> end == text.length ? text : Arrays.copyOf(text, end);
      case GENERAL_CI -> weights(text, end);
      case GBK_BIN -> Gbk.encode(text, end);
      default -> variableWeights().key(text, end);
    };
  }

  /// The same, after counting the key and one copy of it against `memory`.
  public byte[] sortKey(byte[] text, MemoryBudget memory) {
    if (text.length >= MemoryBudget.TEMPORARY_BYTES_MIN) {
      memory.countTemporary(
          switch (this) {
            case BINARY, UNPADDED_BIN, PADDED_BIN -> text.length;
            case GENERAL_CI, GBK_BIN -> 4L * text.length;
            default -> 2 * variableWeights().keyLength(text, text.length);
          });
    }
    return sortKey(text);
  }

  /// Whether LIKE takes two different characters for the same.
  boolean areAlike(int a, int b) {
    return switch (this) {
      case BINARY, UNPADDED_BIN, PADDED_BIN, GBK_BIN, GB18030_BIN -> false;
      case GENERAL_CI -> GeneralCiWeights.of(a) == GeneralCiWeights.of(b);
      case UNICODE_CI ->
          Character.isBmpCodePoint(a)
              && Character.isBmpCodePoint(b)
              && variableWeights().areEqual(a, b)
              && CodePointTable.UNICODE_CI.get(a).length <= MATCHED_WEIGHT_BYTES_MAX;
      case UNICODE_0900_AI_CI, GBK_CHINESE_CI, GB18030_CHINESE_CI ->
          variableWeights().areEqual(a, b);
    };
  }

  private Weights variableWeights() {
    return switch (this) {
      case UNICODE_CI -> Weights.UNICODE_CI;
      case UNICODE_0900_AI_CI -> Weights.UNICODE_0900_AI_CI;
      case GBK_CHINESE_CI -> Weights.GBK_CHINESE_CI;
      case GB18030_BIN -> Gb18030Bin.WEIGHTS;
      case GB18030_CHINESE_CI -> Weights.GB18030_CHINESE_CI;
      case BINARY, UNPADDED_BIN, PADDED_BIN, GENERAL_CI, GBK_BIN ->
          throw new IllegalStateException(this + " has no table of weights");
    };
  }

  private int significantLength(byte[] text) {
    int end = text.length;
    if (padsSpaces()) {
      while (end > 0 && text[end - 1] == ' ') {
        end--;
      }
    }
    return end;
  }

  /// As in TiDB, two strings are equal if either has an invalid byte before their first difference.
  private static int compareWeights(byte[] a, int aEnd, byte[] b, int bEnd) {
    int i = 0;
    int j = 0;
    while (i < aEnd && j < bEnd) {
      int aWidth = Utf8.widthAt(a, i);
      int bWidth = Utf8.widthAt(b, j);
      if ((aWidth == 1 && a[i] < 0) || (bWidth == 1 && b[j] < 0)) {
        return 0;
      }
      int difference =
          GeneralCiWeights.of(Utf8.codePointAt(a, i, aWidth))
              - GeneralCiWeights.of(Utf8.codePointAt(b, j, bWidth));
      if (difference != 0) {
        return difference;
      }
      i += aWidth;
      j += bWidth;
    }
    return (aEnd - i) - (bEnd - j);
  }

  /// Two bytes for each character before the first invalid byte.
  private static byte[] weights(byte[] text, int end) {
    int validEnd = Math.min(end, Utf8.validLength(text));
    var key = new byte[2 * validEnd];
    int length = 0;
    for (int offset = 0; offset < validEnd; ) {
      int width = Utf8.widthAt(text, offset);
      int weight = GeneralCiWeights.of(Utf8.codePointAt(text, offset, width));
      key[length++] = (byte) (weight >> 8);
      key[length++] = (byte) weight;
      offset += width;
    }
    return length == key.length ? key : Arrays.copyOf(key, length);
  }
}
