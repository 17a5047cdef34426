package dev.cairn.coprocessor.codec;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.decimal.DecimalCodec;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.HybridValues;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import kvproto.tipb.Chunk;

/// TiDB's columnar result format. Numbers are little-endian.
///
/// ```
/// chunk    = column*
/// column   = rows:u32 nulls:u32 [bitmap] (fixed | variable)
/// bitmap   = a bit for each row, set unless it is null; absent if there are no nulls
/// fixed    = a value for each row, null or not: 4 bytes (FLOAT), 40 (DECIMAL) or 8
/// variable = offset:u64{rows + 1} bytes
/// ```
final class ChunkResultEncoder implements ResultEncoder {
  private static final int DECIMAL_BYTES = 40;
  private static final int VARIABLE = -1;
  private static final byte[] EMPTY = {};

  private final List<SqlType> types;

  ChunkResultEncoder(List<SqlType> types) {
    this.types = List.copyOf(types);
  }

  @Override
  public Chunk encode(List<Column> columns, Rows rows) {
    var values = new byte[types.size()][][];
    long capacity = 0;
    for (int offset = 0; offset < types.size(); offset++) {
      int width = width(types.get(offset));
      capacity += 2 * Integer.BYTES + (rows.size() + 7L) / 8;
      if (width == VARIABLE) {
        values[offset] = variableValues(types.get(offset), columns.get(offset), rows);
        capacity += variableSize(values[offset]);
      } else {
        capacity += (long) width * rows.size();
      }
    }
    if (capacity > Integer.MAX_VALUE / 2) {
      throw RequestException.limitExceeded("a batch of results is larger than 1 GiB");
    }
    var out = ByteBuffer.allocate((int) capacity).order(ByteOrder.LITTLE_ENDIAN);
    for (int offset = 0; offset < types.size(); offset++) {
      writeHeader(columns.get(offset), rows, out);
      if (width(types.get(offset)) == VARIABLE) {
        writeVariable(values[offset], out);
      } else {
        writeFixed(types.get(offset), columns.get(offset), rows, out);
      }
    }
    return Chunk.newBuilder()
        .setRowsData(UnsafeByteOperations.unsafeWrap(out.array(), 0, out.position()))
        .build();
  }

  private static int width(SqlType type) {
    return switch (type.evalType()) {
      case INT -> type.isHybrid() ? VARIABLE : Long.BYTES;
      case REAL -> type.code() == TypeCode.FLOAT ? Float.BYTES : Double.BYTES;
      case DATETIME, DURATION -> Long.BYTES;
      case DECIMAL -> DECIMAL_BYTES;
      case STRING, JSON, VECTOR -> VARIABLE;
    };
  }

  private static void writeHeader(Column column, Rows rows, ByteBuffer out) {
    int nulls = 0;
    for (int i = 0; i < rows.size(); i++) {
      nulls += column.isNull(rows.get(i)) ? 1 : 0;
    }
    out.putInt(rows.size()).putInt(nulls);
    for (int first = 0; nulls > 0 && first < rows.size(); first += Byte.SIZE) {
      int bits = 0;
      for (int i = first; i < Math.min(rows.size(), first + Byte.SIZE); i++) {
        bits |= column.isNull(rows.get(i)) ? 0 : 1 << (i - first);
      }
      out.put((byte) bits);
    }
  }

  private static void writeFixed(SqlType type, Column column, Rows rows, ByteBuffer out) {
    int width = width(type);
    for (int i = 0; i < rows.size(); i++) {
      int row = rows.get(i);
      if (column.isNull(row)) {
        out.position(out.position() + width);
      } else if (width == Long.BYTES) {
        // A column holds doubles and times as the 64 bits that TiDB expects.
        out.putLong(column.getLong(row));
      } else if (width == Float.BYTES) {
        out.putFloat((float) column.getDouble(row));
      } else {
        DecimalCodec.writeChunk(column.getDecimal(row), out);
      }
    }
  }

  private static byte[][] variableValues(SqlType type, Column column, Rows rows) {
    var values = new byte[rows.size()][];
    for (int i = 0; i < values.length; i++) {
      int row = rows.get(i);
      if (column.isNull(row)) {
        values[i] = EMPTY;
      } else {
        values[i] =
            column.type() == EvalType.INT
                ? hybrid(type, column.getLong(row))
                : column.getBytes(row);
      }
    }
    return values;
  }

  /// An ENUM or SET is sent as its number followed by its text.
  private static byte[] hybrid(SqlType type, long value) {
    var text = HybridValues.toBytes(type, value);
    if (type.code() == TypeCode.BIT) {
      return text;
    }
    var out = ByteBuffer.allocate(Long.BYTES + text.length).order(ByteOrder.LITTLE_ENDIAN);
    return out.putLong(value).put(text).array();
  }

  private static long variableSize(byte[][] values) {
    long size = Long.BYTES;
    for (var value : values) {
      size += Long.BYTES + (long) value.length;
    }
    return size;
  }

  private static void writeVariable(byte[][] values, ByteBuffer out) {
    long end = 0;
    out.putLong(end);
    for (var value : values) {
      end += value.length;
      out.putLong(end);
    }
    for (var value : values) {
      out.put(value);
    }
  }
}
