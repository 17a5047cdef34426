package dev.cairn.mvcc.record;

import dev.cairn.base.bytes.Printable;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Decodes the output of [RecordOutput]. Errors name the record's key.
final class RecordInput {
  private final String what;
  private final byte[] place;
  private final byte[] bytes;
  private int at;

  RecordInput(String what, byte[] place, byte[] bytes) {
    this.what = what;
    this.place = place;
    this.bytes = bytes;
  }

  boolean hasMore() {
    return at < bytes.length;
  }

  byte next() {
    need(1);
    return bytes[at++];
  }

  long fixed() {
    need(Long.BYTES);
    long value = ByteBuffer.wrap(bytes).getLong(at);
    at += Long.BYTES;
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
    throw wrong("has a varint of more than 64 bits");
  }

  byte[] shortBytes() {
    return array(Byte.toUnsignedInt(next()));
  }

  byte[] compactBytes() {
    long doubled = varint();
    if ((doubled & 1) != 0 || doubled >>> 1 > bytes.length) {
      throw wrong("is truncated");
    }
    return array((int) (doubled >>> 1));
  }

  private byte[] array(int length) {
    need(length);
    at += length;
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  private void need(int more) {
    if (bytes.length - at < more) {
      throw wrong("is truncated");
    }
  }

  RecordException unknown(byte part) {
    return wrong("has an unknown tag '" + (char) part + "'");
  }

  private RecordException wrong(String why) {
    return new RecordException(
        "%s at %s %s, at byte %d of %s"
            .formatted(what, Printable.marked(place), why, at, Printable.marked(bytes)));
  }
}
