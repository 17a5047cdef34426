package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;

/// Reads what [RowOutput] has written.
final class RowInput {
  private static final int MORE = 0x80;

  private final ByteString bytes;
  private int at;

  RowInput(ByteString bytes) {
    this.bytes = bytes;
  }

  long number() {
    long coded = 0;
    int shift = 0;
    byte next;
    do {
      next = bytes.byteAt(at);
      at++;
      coded |= (long) (next & MORE - 1) << shift;
      shift += 7;
    } while ((next & MORE) != 0);
    return coded >>> 1 ^ -(coded & 1);
  }

  int count() {
    return Math.toIntExact(number());
  }

  String text() {
    int length = count();
    at += length;
    return bytes.substring(at - length, at).toString(StandardCharsets.ISO_8859_1);
  }
}
