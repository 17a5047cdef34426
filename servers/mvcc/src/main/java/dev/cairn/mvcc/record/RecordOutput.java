package dev.cairn.mvcc.record;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// Encodes a record. Fixed-length numbers are big-endian; varints have seven bits per byte, lowest
/// first.
final class RecordOutput {
  private static final int VARINT_MAX = 10;

  private byte[] bytes;
  private int length;

  RecordOutput(int expected) {
    this.bytes = new byte[expected];
  }

  private void ensureCapacity(int count) {
    if (length + count > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + count));
    }
  }

  RecordOutput putByte(int value) {
    ensureCapacity(1);
    bytes[length++] = (byte) value;
    return this;
  }

  RecordOutput putLong(long value) {
    ensureCapacity(Long.BYTES);
    ByteBuffer.wrap(bytes).putLong(length, value);
    length += Long.BYTES;
    return this;
  }

  RecordOutput putVarint(long value) {
    ensureCapacity(VARINT_MAX);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
    return this;
  }

  /// Writes up to 255 bytes with a one-byte length prefix.
  RecordOutput putShort(byte[] value) {
    return putByte(value.length).putAll(value);
  }

  /// Writes bytes with a signed varint length prefix.
  RecordOutput putCompact(byte[] value) {
    return putVarint((long) value.length << 1).putAll(value);
  }

  private RecordOutput putAll(byte[] value) {
    ensureCapacity(value.length);
    System.arraycopy(value, 0, bytes, length, value.length);
    length += value.length;
    return this;
  }

  byte[] toArray() {
    return Arrays.copyOf(bytes, length);
  }
}
