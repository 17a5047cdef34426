package dev.cairn.coprocessor.codec;

import dev.cairn.base.bytes.MemComparable;
import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.decimal.DecimalCodec;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;

/// Appends datums to a reusable buffer. A TIMESTAMP is converted from the given zone to UTC.
public final class DatumWriter {
  private static final int DECIMAL_PRECISION_MAX = 65;

  private byte[] bytes = new byte[64];
  private int size;

  /// Appends the compact form, in which values are returned.
  public void writeValue(SqlType type, ZoneId zone, Column column, int row) {
    if (column.isNull(row)) {
      writeNull();
      return;
    }
    switch (column.type()) {
      case INT -> writeVarint(column.getLong(row), isUnsigned(type));
      case STRING -> writeBytes(column.getBytes(row));
      case DECIMAL -> write(DatumFlag.DECIMAL, padded(column.getDecimal(row), type));
      case REAL -> writeFloat(column.getDouble(row));
      case DATETIME, DURATION, JSON, VECTOR -> writeKey(type, zone, column, row);
    }
  }

  /// Appends the form that an index has. Except for JSON and vectors, the bytes of the values of a
  /// table's column sort as the values do. A string is replaced by its collation's sort key.
  public void writeKey(SqlType type, ZoneId zone, Column column, int row) {
    if (column.isNull(row)) {
      writeNull();
      return;
    }
    switch (column.type()) {
      case INT -> writeComparable(column.getLong(row), isUnsigned(type));
      // Zeros of both signs have one key.
      case REAL -> writeFloat(column.getDouble(row) + 0.0);
      case DECIMAL ->
          write(
              DatumFlag.DECIMAL,
              DecimalCodec.encode(column.getDecimal(row), type.length(), type.decimals()));
      case STRING ->
          write(
              DatumFlag.BYTES,
              MemComparable.encode(Collation.of(type).sortKey(column.getBytes(row))));
      case DATETIME -> write(DatumFlag.UINT, packed(column.getDateTime(row), type, zone));
      case DURATION -> write(DatumFlag.DURATION, column.getLong(row) ^ Long.MIN_VALUE);
      case JSON -> write(DatumFlag.JSON, column.getBytes(row));
      case VECTOR -> write(DatumFlag.VECTOR, column.getBytes(row));
    }
  }

  /// Appends the form that a row in format 1 has. A TIMESTAMP must be in UTC.
  public void writeStored(SqlType type, Column column, int row) {
    if (column.isNull(row)) {
      writeNull();
      return;
    }
    switch (column.type()) {
      case DATETIME -> writeVarint(column.getDateTime(row).toPacked(), true);
      case DURATION -> writeVarint(column.getLong(row), false);
      case REAL, DECIMAL -> writeKey(type, ZoneOffset.UTC, column, row);
      case INT, STRING, JSON, VECTOR -> writeValue(type, ZoneOffset.UTC, column, row);
    }
  }

  public void writeNull() {
    put(DatumFlag.NULL);
  }

  /// Appends an integer in the form of 8 bytes.
  public void writeComparable(long value, boolean isUnsigned) {
    write(isUnsigned ? DatumFlag.UINT : DatumFlag.INT, isUnsigned ? value : value ^ Long.MIN_VALUE);
  }

  /// Appends an integer in the compact form.
  public void writeVarint(long value, boolean isUnsigned) {
    put(isUnsigned ? DatumFlag.UVARINT : DatumFlag.VARINT);
    putUvarint(isUnsigned ? value : (value << 1) ^ (value >> 63));
  }

  /// Appends a string in the compact form.
  public void writeBytes(byte[] value) {
    put(DatumFlag.COMPACT_BYTES);
    putUvarint((long) value.length << 1);
    put(value);
  }

  public int size() {
    return size;
  }

  /// The buffer, whose first [#size] bytes are valid until the next write.
  public byte[] buffer() {
    return bytes;
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  public void clear() {
    size = 0;
  }

  /// With at least the type's scale. TiDB derives the digits of an average from those of its sum.
  private static byte[] padded(Decimal value, SqlType type) {
    int precision = value.integerDigits() + type.decimals();
    return value.scale() < type.decimals() && precision <= DECIMAL_PRECISION_MAX
        ? DecimalCodec.encode(value, precision, type.decimals())
        : DecimalCodec.encode(value, 0, -1);
  }

  private static boolean isUnsigned(SqlType type) {
    return type.isHybrid() || (type.isUnsigned() && type.code() != TypeCode.YEAR);
  }

  private static long packed(DateTime time, SqlType type, ZoneId zone) {
    return (StoredValues.isZoned(type, zone) ? time.convertZone(zone, ZoneOffset.UTC) : time)
        .toPacked();
  }

  private void writeFloat(double value) {
    long bits = Double.doubleToRawLongBits(value);
    write(DatumFlag.FLOAT, bits >= 0 ? bits | Long.MIN_VALUE : ~bits);
  }

  private void write(int flag, long value) {
    put(flag);
    makeRoom(Long.BYTES);
    FixedWidth.putBig64(bytes, size, value);
    size += Long.BYTES;
  }

  private void write(int flag, byte[] value) {
    put(flag);
    put(value);
  }

  private void putUvarint(long value) {
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      put((int) rest | 0x80);
    }
    put((int) rest);
  }

  private void put(int value) {
    makeRoom(1);
    bytes[size++] = (byte) value;
  }

  private void put(byte[] value) {
    makeRoom(value.length);
    System.arraycopy(value, 0, bytes, size, value.length);
    size += value.length;
  }

  private void makeRoom(int more) {
    if (more > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, more), bytes.length * 2));
    }
  }
}
