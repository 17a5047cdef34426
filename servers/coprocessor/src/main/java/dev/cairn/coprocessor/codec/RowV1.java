package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.type.SqlType;
import java.time.ZoneId;
import java.util.Arrays;

/// A row in format 1: a column id and a value for each column, both as datums, in any order. A row
/// without columns is one NULL.
final class RowV1 {
  private final byte[] bytes;
  private long[] ids = new long[8];
  private int[] starts = new int[8];
  private int count;

  RowV1(byte[] bytes) {
    this.bytes = bytes;
    if (bytes.length == 1 && bytes[0] == DatumFlag.NULL) {
      return;
    }
    for (var reader = new DatumReader(bytes); reader.hasRemaining(); count++) {
      if (count == ids.length) {
        ids = Arrays.copyOf(ids, count * 2);
        starts = Arrays.copyOf(starts, count * 2);
      }
      ids[count] = reader.readInteger();
      starts[count] = reader.position();
      reader.skip();
    }
  }

  /// Reads the column with `id` into `row`. Returns false if the row does not have it.
  boolean read(long id, SqlType type, ZoneId zone, Column column, int row) {
    for (int i = 0; i < count; i++) {
      if (ids[i] == id) {
        new DatumReader(bytes, starts[i], bytes.length).read(type, zone, column, row);
        return true;
      }
    }
    return false;
  }
}
