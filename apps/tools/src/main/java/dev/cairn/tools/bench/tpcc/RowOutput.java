package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;

/// Writes the columns of a row, one after another:
///
/// ```
/// row    = column*
/// number = zig-zag varint; money in cents, rates in parts of 10,000, times in ms since 1970
/// text   = number of bytes, then these in Latin-1
/// ```
final class RowOutput {
  private static final int MORE = 0x80;

  private final ByteString.Output bytes = ByteString.newOutput(64);

  RowOutput number(long number) {
    long rest = number << 1 ^ number >> 63;
    while ((rest & -MORE) != 0) {
      bytes.write((int) rest | MORE);
      rest >>>= 7;
    }
    bytes.write((int) rest);
    return this;
  }

  RowOutput text(String text) {
    byte[] latin = text.getBytes(StandardCharsets.ISO_8859_1);
    number(latin.length);
    bytes.write(latin, 0, latin.length);
    return this;
  }

  ByteString done() {
    return bytes.toByteString();
  }
}
