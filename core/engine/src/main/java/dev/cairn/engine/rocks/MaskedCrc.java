package dev.cairn.engine.rocks;

import java.util.zip.CRC32C;

/// The form in which RocksDB stores a CRC-32C.
final class MaskedCrc {
  private static final int ROTATION = 15;
  private static final int MASK = 0xa282ead8;

  private MaskedCrc() {}

  static int of(CRC32C crc) {
    return Integer.rotateRight((int) crc.getValue(), ROTATION) + MASK;
  }
}
