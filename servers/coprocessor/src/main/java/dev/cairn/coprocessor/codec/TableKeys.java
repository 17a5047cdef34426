package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.context.RequestException;

/// The keys of rows and index entries. Ids are 8 bytes, big-endian, with the sign bit inverted.
///
/// ```
/// record key = "t" table "_r" (handle:id | datum+)       datums if the primary key is clustered
/// index key  = "t" table "_i" index datum+ [[126 partition] handle:datum+]
/// ```
public final class TableKeys {
  private static final int TABLE_END = 1 + Long.BYTES;
  private static final int PREFIX_END = TABLE_END + 2;

  private TableKeys() {}

  /// The id of the table or partition.
  public static long tableId(byte[] key) {
    if (key.length < TABLE_END || key[0] != 't') {
      throw RequestException.undecodable("not the key of a table");
    }
    return FixedWidth.comparableInt(key, 1);
  }

  public static boolean hasIntegerHandle(byte[] key) {
    return key.length == PREFIX_END + Long.BYTES && isOfKind(key, 'r');
  }

  public static long integerHandle(byte[] key) {
    if (!hasIntegerHandle(key)) {
      throw RequestException.undecodable("not the key of a row with an integer handle");
    }
    return FixedWidth.comparableInt(key, PREFIX_END);
  }

  /// The datums of a clustered primary key.
  public static DatumReader clusteredHandle(byte[] key) {
    if (key.length <= PREFIX_END || !isOfKind(key, 'r')) {
      throw RequestException.undecodable("not the key of a row");
    }
    return new DatumReader(key, PREFIX_END, key.length);
  }

  /// The datums of the indexed columns, and whatever follows them.
  public static DatumReader indexColumns(byte[] key) {
    if (key.length <= PREFIX_END + Long.BYTES || !isOfKind(key, 'i')) {
      throw RequestException.undecodable("not the key of an index entry");
    }
    return new DatumReader(key, PREFIX_END + Long.BYTES, key.length);
  }

  private static boolean isOfKind(byte[] key, char kind) {
    return key[0] == 't' && key[TABLE_END] == '_' && key[TABLE_END + 1] == kind;
  }
}
