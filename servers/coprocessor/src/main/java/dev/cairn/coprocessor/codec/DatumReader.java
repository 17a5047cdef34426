package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.decimal.DecimalCodec;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.vector.Vectors;
import java.time.ZoneId;
import java.util.Arrays;

/// Reads a sequence of datums, each a [DatumFlag] and a value.
public final class DatumReader {
  private static final int GROUP = 8;

  private final byte[] bytes;
  private final int end;
  private int position;

  public DatumReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  public DatumReader(byte[] bytes, int start, int end) {
    this.bytes = bytes;
    this.position = start;
    this.end = end;
  }

  public boolean hasRemaining() {
    return position < end;
  }

  /// The offset of the next byte in the array.
  public int position() {
    return position;
  }

  /// Reads a datum into `row`, for which the column must have room. A TIMESTAMP is converted from
  /// UTC to `zone`.
  public void read(SqlType type, ZoneId zone, Column column, int row) {
    int flag = readByte();
    switch (flag) {
      case DatumFlag.NULL -> column.setNull(row);
      case DatumFlag.INT, DatumFlag.UINT, DatumFlag.DURATION, DatumFlag.VARINT, DatumFlag.UVARINT ->
          StoredValues.setInteger(integer(flag), type, zone, column, row);
      case DatumFlag.FLOAT -> StoredValues.setFloat(readComparableFloat(), type, column, row);
      case DatumFlag.DECIMAL -> {
        int start = advance(DecimalCodec.encodedLength(bytes, position));
        StoredValues.setDecimal(DecimalCodec.decode(bytes, start), type, column, row);
      }
      case DatumFlag.BYTES, DatumFlag.COMPACT_BYTES -> {
        StoredValues.require(EvalType.STRING, "a string", type);
        column.setBytes(row, flag == DatumFlag.BYTES ? readGroups() : take(readVarint()));
      }
      case DatumFlag.JSON -> {
        StoredValues.require(EvalType.JSON, "JSON", type);
        column.setBytes(row, take(Json.encodedLength(bytes, position)));
      }
      case DatumFlag.VECTOR -> {
        StoredValues.require(EvalType.VECTOR, "a vector", type);
        column.setBytes(row, take(Vectors.encodedLength(bytes, position)));
      }
      default -> throw unknown(flag);
    }
  }

  /// Moves past a datum.
  public void skip() {
    int flag = readByte();
    switch (flag) {
      case DatumFlag.NULL -> {}
      case DatumFlag.INT, DatumFlag.UINT, DatumFlag.DURATION, DatumFlag.FLOAT ->
          advance(Long.BYTES);
      case DatumFlag.VARINT, DatumFlag.UVARINT -> readUvarint();
      case DatumFlag.DECIMAL -> advance(DecimalCodec.encodedLength(bytes, position));
      case DatumFlag.BYTES -> skipGroups();
      case DatumFlag.COMPACT_BYTES -> advance(readVarint());
      case DatumFlag.JSON -> advance(Json.encodedLength(bytes, position));
      case DatumFlag.VECTOR -> advance(Vectors.encodedLength(bytes, position));
      default -> throw unknown(flag);
    }
  }

  public void skip(int datums) {
    for (int i = 0; i < datums; i++) {
      skip();
    }
  }

  /// Reads a datum that must be an integer.
  public long readInteger() {
    return integer(readByte());
  }

  /// Reads 8 bytes without a flag.
  public long readComparableInt() {
    return FixedWidth.comparableInt(bytes, advance(Long.BYTES));
  }

  /// Reads 8 bytes without a flag.
  public long readComparableUint() {
    return FixedWidth.big64(bytes, advance(Long.BYTES));
  }

  /// Reads 8 bytes without a flag.
  public double readComparableFloat() {
    return FixedWidth.comparableFloat(bytes, advance(Long.BYTES));
  }

  /// Moves past the next byte if it is `flag`.
  boolean accept(int flag) {
    boolean isPresent = hasRemaining() && (bytes[position] & 0xff) == flag;
    if (isPresent) {
      position++;
    }
    return isPresent;
  }

  int readByte() {
    return bytes[advance(1)] & 0xff;
  }

  /// Moves past `length` bytes and returns the offset of the first.
  int advance(long length) {
    if (length < 0 || length > end - position) {
      throw RequestException.undecodable("a value at offset " + position + " is cut short");
    }
    int start = position;
    position += (int) length;
    return start;
  }

  private long integer(int flag) {
    return switch (flag) {
      case DatumFlag.INT, DatumFlag.DURATION -> readComparableInt();
      case DatumFlag.UINT -> readComparableUint();
      case DatumFlag.VARINT -> readVarint();
      case DatumFlag.UVARINT -> readUvarint();
      default ->
          throw RequestException.undecodable("expected an integer, found datum flag " + flag);
    };
  }

  private long readVarint() {
    long zigzag = readUvarint();
    return (zigzag >>> 1) ^ -(zigzag & 1);
  }

  private long readUvarint() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int next = readByte();
      if (shift == Long.SIZE - 1 && next > 1) {
        break;
      }
      value |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        return value;
      }
    }
    throw RequestException.undecodable("a varint has more than 64 bits");
  }

  private byte[] take(long length) {
    int start = advance(length);
    return Arrays.copyOfRange(bytes, start, position);
  }

  private byte[] readGroups() {
    int from = position;
    var value = new byte[skipGroups()];
    for (int to = 0; to < value.length; to += GROUP, from += GROUP + 1) {
      System.arraycopy(bytes, from, value, to, Math.min(GROUP, value.length - to));
    }
    return value;
  }

  /// Returns the length of the decoded string.
  private int skipGroups() {
    int length = 0;
    int padding;
    do {
      padding = ~bytes[advance(GROUP + 1) + GROUP] & 0xff;
      length += GROUP - padding;
    } while (padding == 0);
    if (padding > GROUP) {
      throw RequestException.undecodable("a string in a key has " + padding + " bytes of padding");
    }
    return length;
  }

  private static RequestException unknown(int flag) {
    return RequestException.undecodable("unknown datum flag " + flag);
  }
}
