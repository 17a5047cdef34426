package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.decimal.DecimalCodec;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.type.SqlType;

/// Hashes the values of one type, so that values that compare as equal have the same hash.
interface ValueHash {
  /// The hash of a value that is not NULL, continuing from `seed`.
  long hash(long seed, Column column, int row);

  static ValueHash of(SqlType type, MemoryBudget memory) {
    return switch (type.evalType()) {
      case INT, DURATION -> (seed, column, row) -> add(seed, column.getLong(row));
      // Adding zero turns -0 into 0.
      case REAL ->
          (seed, column, row) -> add(seed, Double.doubleToLongBits(column.getDouble(row) + 0.0));
      case DATETIME -> (seed, column, row) -> add(seed, column.getDateTime(row).toPacked());
      // Whether equal numbers of different scales are one group is left to TiDB's final stage.
      case DECIMAL ->
          (seed, column, row) -> {
            var value = column.getDecimal(row);
            return add(add(seed, value.scale()), DecimalCodec.hashKey(value));
          };
      case JSON ->
          (seed, column, row) -> {
            memory.countTemporary(3L * column.getBytes(row).length);
            return add(seed, Json.hashKey(column.getBytes(row)));
          };
      case VECTOR -> (seed, column, row) -> add(seed, column.getBytes(row));
      case STRING -> {
        var collation = Collation.of(type);
        yield (seed, column, row) -> add(seed, collation.sortKey(column.getBytes(row), memory));
      }
    };
  }

  private static long add(long seed, long value) {
    return GroupTable.mix(seed ^ value);
  }

  private static long add(long seed, byte[] bytes) {
    long hash = seed;
    long word = 0;
    for (int i = 0; i < bytes.length; i++) {
      word = (word << Byte.SIZE) | (bytes[i] & 0xff);
      if (i % Long.BYTES == Long.BYTES - 1) {
        hash = add(hash, word);
        word = 0;
      }
    }
    return add(add(hash, word), bytes.length);
  }
}
