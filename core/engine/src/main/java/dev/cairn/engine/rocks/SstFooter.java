package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Checks the footer of a block-based SST file before RocksDB opens it. Up to format 5 no checksum
/// covers the footer, and RocksDB allocates whatever size a handle in it has.
///
/// ```
/// footer = checksum type(1) handle handle padding format(4) magic(8)      53 bytes, little-endian
/// handle = offset size                                                    varints
/// ```
final class SstFooter {
  private static final int BYTES = 53;
  private static final long MAGIC = 0x88e241b785f4cff7L;
  private static final int NO_CHECKSUM = 0;
  private static final int FIRST_FORMAT_WITH_CHECKSUM = 6;
  private static final int HANDLES = 2;

  private SstFooter() {}

  /// Throws [InvalidSstException] unless the footer is valid and the blocks have checksums.
  static void check(Disk.File file) throws IOException {
    long size = file.size();
    var footer = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    if (size < BYTES
        || file.read(footer, size - BYTES) < BYTES
        || footer.getLong(BYTES - Long.BYTES) != MAGIC) {
      throw new InvalidSstException(
          "it does not end like an SST file, so it is truncated, damaged, or encrypted with"
              + " another key",
          null);
    }
    if (footer.rewind().get() == NO_CHECKSUM) {
      throw new InvalidSstException("its blocks have no checksums", null);
    }
    int format = footer.getInt(BYTES - Long.BYTES - Integer.BYTES);
    for (int i = 0; i < HANDLES && format < FIRST_FORMAT_WITH_CHECKSUM; i++) {
      long offset = varint(footer);
      long length = varint(footer);
      if (offset < 0 || length < 0 || offset > size || length > size - offset) {
        throw new InvalidSstException("its footer is damaged", null);
      }
    }
  }

  /// Returns -1 for a number of more than 63 bits.
  private static long varint(ByteBuffer bytes) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
      byte next = bytes.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    return -1;
  }
}
