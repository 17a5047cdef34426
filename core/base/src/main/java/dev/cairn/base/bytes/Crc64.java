package dev.cairn.base.bytes;

/// Computes CRC-64/XZ: polynomial 0x42F0E1EBA9EA3693 (ECMA-182), reflected, initial value and final
/// xor all ones. The check value of "123456789" is 0x995DC9BBDF1939FA. Uses slicing-by-8 (Kounavis
/// and Berry 2005). Not thread-safe.
public final class Crc64 {
  private static final long POLYNOMIAL = 0xC96C5795D7870F42L;
  private static final int SLICES = 8;
  private static final long[][] TABLES = tables();

  private long state = ~0L;

  /// Creates a checksum of no bytes.
  public Crc64() {}

  private static long[][] tables() {
    var tables = new long[SLICES][256];
    for (int i = 0; i < 256; i++) {
      long crc = i;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 1) != 0 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
      }
      tables[0][i] = crc;
    }
    for (int slice = 1; slice < SLICES; slice++) {
      for (int i = 0; i < 256; i++) {
        long previous = tables[slice - 1][i];
        tables[slice][i] = (previous >>> 8) ^ tables[0][(int) previous & 0xff];
      }
    }
    return tables;
  }

  /// Adds `bytes` to the checksum.
  public void update(byte[] bytes) {
    long crc = state;
    int offset = 0;
    for (; offset + SLICES <= bytes.length; offset += SLICES) {
      for (int i = 0; i < SLICES; i++) {
        crc ^= (bytes[offset + i] & 0xffL) << (8 * i);
      }
      long mixed = 0;
      for (int i = 0; i < SLICES; i++) {
        mixed ^= TABLES[SLICES - 1 - i][(int) (crc >>> (8 * i)) & 0xff];
      }
      crc = mixed;
    }
    for (; offset < bytes.length; offset++) {
      crc = (crc >>> 8) ^ TABLES[0][(int) (crc ^ bytes[offset]) & 0xff];
    }
    state = crc;
  }

  /// The checksum of all bytes added so far.
  public long value() {
    return ~state;
  }
}
