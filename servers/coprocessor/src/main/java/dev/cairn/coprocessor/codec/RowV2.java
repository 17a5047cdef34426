package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.decimal.DecimalCodec;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.vector.Vectors;
import java.time.ZoneId;
import java.util.Arrays;

/// A view of a row in format 2. Numbers are little-endian.
///
/// ```
/// row   = 128 flags:u8 values:u16 nulls:u16 id{values} id{nulls} end{values} data [checksum]
/// id    = u8, or u32 if bit 0 of the flags is set; each of the two lists ascends
/// end   = u16, or u32 if bit 0 of the flags is set: where a value ends in the data
/// ```
///
/// Integers, durations and packed times take 1, 2, 4 or 8 bytes; strings have no length; other
/// values are datums without their flag. As in TiDB and TiKV, a scan does not verify the checksum.
final class RowV2 {
  static final int VERSION = 128;

  private static final int HEADER_BYTES = 6;

  private byte[] bytes = {};
  private boolean isLarge;
  private int values;
  private int nulls;
  private int idsStart;
  private int endsStart;
  private int dataStart;
  private int limit;

  static boolean startsAt(byte[] bytes, int offset) {
    return offset < bytes.length && bytes[offset] == (byte) VERSION;
  }

  /// Becomes a view of the row from `start` to `end`.
  void wrap(byte[] row, int start, int end) {
    if (end - start < HEADER_BYTES) {
      throw RequestException.undecodable("the row's header is cut short");
    }
    bytes = row;
    isLarge = (row[start + 1] & 1) != 0;
    values = FixedWidth.little16(row, start + 2) & 0xffff;
    nulls = FixedWidth.little16(row, start + 4) & 0xffff;
    idsStart = start + HEADER_BYTES;
    endsStart = idsStart + (values + nulls) * (isLarge ? Integer.BYTES : 1);
    dataStart = endsStart + values * (isLarge ? Integer.BYTES : Short.BYTES);
    limit = end;
    if (dataStart > end) {
      throw RequestException.undecodable("the row's list of columns is cut short");
    }
  }

  /// Reads the column with `id` into `row`. Returns false if the row does not have it.
  boolean read(long id, SqlType type, ZoneId zone, Column column, int row) {
    int index = search(id, 0, values);
    if (index < 0) {
      column.setNull(row);
      return search(id, values, values + nulls) >= 0;
    }
    int start = start(index);
    int end = end(index, start);
    switch (type.evalType()) {
      case INT, DATETIME, DURATION ->
          StoredValues.setInteger(integer(start, end, isSigned(type)), type, zone, column, row);
      case REAL -> {
        requireLength(Double.BYTES, end - start);
        StoredValues.setFloat(FixedWidth.comparableFloat(bytes, start), type, column, row);
      }
      case DECIMAL -> {
        requireLength(DecimalCodec.encodedLength(bytes, start), end - start);
        StoredValues.setDecimal(DecimalCodec.decode(bytes, start), type, column, row);
      }
      case STRING -> column.setBytes(row, Arrays.copyOfRange(bytes, start, end));
      case JSON -> {
        requireLength(Json.encodedLength(bytes, start), end - start);
        column.setBytes(row, Arrays.copyOfRange(bytes, start, end));
      }
      case VECTOR -> {
        requireLength(Vectors.encodedLength(bytes, start), end - start);
        column.setBytes(row, Arrays.copyOfRange(bytes, start, end));
      }
    }
    return true;
  }

  /// The unsigned integer with `id`, or 0 if it is null or missing.
  long unsignedOrZero(long id) {
    int index = search(id, 0, values);
    return index < 0 ? 0 : integer(start(index), end(index, start(index)), false);
  }

  private int search(long id, int from, int to) {
    int low = from;
    int high = to - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long found =
          isLarge
              ? Integer.toUnsignedLong(
                  FixedWidth.little32(bytes, idsStart + middle * Integer.BYTES))
              : bytes[idsStart + middle] & 0xff;
      if (found == id) {
        return middle;
      } else if (found < id) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  private int start(int index) {
    return index == 0 ? dataStart : end(index - 1, dataStart);
  }

  private int end(int index, int atLeast) {
    long end =
        dataStart
            + (isLarge
                ? Integer.toUnsignedLong(
                    FixedWidth.little32(bytes, endsStart + index * Integer.BYTES))
                : FixedWidth.little16(bytes, endsStart + index * Short.BYTES) & 0xffff);
    if (end < atLeast || end > limit) {
      throw RequestException.undecodable("a value lies outside its row");
    }
    return (int) end;
  }

  private long integer(int start, int end, boolean isSigned) {
    int length = end - start;
    long value =
        switch (length) {
          case Byte.BYTES -> bytes[start];
          case Short.BYTES -> FixedWidth.little16(bytes, start);
          case Integer.BYTES -> FixedWidth.little32(bytes, start);
          case Long.BYTES -> FixedWidth.little64(bytes, start);
          default -> throw RequestException.undecodable("an integer has " + length + " bytes");
        };
    return isSigned ? value : value & (-1L >>> (Long.SIZE - Byte.SIZE * length));
  }

  private static boolean isSigned(SqlType type) {
    return switch (type.code()) {
      case YEAR, TIME -> true;
      case BIT, ENUM, SET, DATE, DATETIME, TIMESTAMP -> false;
      default -> !type.isUnsigned();
    };
  }

  private static void requireLength(int expected, int length) {
    if (length != expected) {
      throw RequestException.undecodable("a value has " + length + " bytes, not " + expected);
    }
  }
}
