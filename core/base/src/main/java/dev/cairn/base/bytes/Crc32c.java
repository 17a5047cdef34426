package dev.cairn.base.bytes;

import java.util.zip.CRC32C;

/// The CRC-32C of a part of an array, as the stored formats keep it.
public final class Crc32c {
  private Crc32c() {}

  public static int of(byte[] bytes, int from, int length) {
    var crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }
}
