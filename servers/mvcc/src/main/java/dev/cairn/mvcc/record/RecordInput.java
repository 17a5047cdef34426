package dev.cairn.mvcc.record;

import dev.cairn.base.bytes.Printable;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Decodes the output of [RecordOutput]. Errors name the record's key.
final class RecordInput {
  private final String recordType;
  private final byte[] key;
  private final byte[] bytes;
  private int position;

  RecordInput(String recordType, byte[] key, byte[] bytes) {
    this.recordType = recordType;
    this.key = key;
    this.bytes = bytes;
  }

  boolean hasMore() {
    return position < bytes.length;
  }

  byte next() {
    require(1);
    return bytes[position++];
  }

  long fixed() {
    require(Long.BYTES);
    long value = ByteBuffer.wrap(bytes).getLong(position);
    position += Long.BYTES;
    return value;
  }

  long varint() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = next();
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw corrupt("has a varint of more than 64 bits");
  }

  byte[] shortBytes() {
    return array(Byte.toUnsignedInt(next()));
  }

  byte[] compactBytes() {
    long zigzag = varint();
    if ((zigzag & 1) != 0 || zigzag >>> 1 > bytes.length) {
      throw corrupt("is truncated");
    }
    return array((int) (zigzag >>> 1));
  }

  private byte[] array(int length) {
    require(length);
    position += length;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  private void require(int count) {
    if (bytes.length - position < count) {
      throw corrupt("is truncated");
    }
  }

  RecordException unknownTag(byte tag) {
    return corrupt("has an unknown tag '" + (char) tag + "'");
  }

  RecordException corrupt(String problem) {
    return new RecordException(
        "%s at %s %s, at byte %d of %s"
            .formatted(
                recordType, Printable.marked(key), problem, position, Printable.marked(bytes)));
  }
}
