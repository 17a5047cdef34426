package dev.cairn.backup.cluster;

import dev.cairn.engine.ColumnFamily;
import java.util.zip.CRC32C;

/// A checksum of a set of stored pairs that does not depend on their order. Not thread-safe.
public final class PairChecksum {
  private final CRC32C crc = new CRC32C();
  private long value;
  private long pairs;
  private long bytes;

  /// Creates the checksum of no pairs.
  public PairChecksum() {}

  /// Adds one pair, and returns the checksum of that pair alone.
  public long add(ColumnFamily family, byte[] key, byte[] storedValue) {
    crc.reset();
    crc.update(family.familyName().charAt(0));
    crc.update(key);
    long ofKey = crc.getValue();
    crc.update(storedValue);
    // CRCs are linear. Without mixing, two keys could swap their values unnoticed.
    long mixed = (ofKey << Integer.SIZE | crc.getValue()) * 0x9E3779B97F4A7C15L;
    long ofPair = mixed ^ (mixed >>> Integer.SIZE);
    add(ofPair, 1, (long) key.length + storedValue.length);
    return ofPair;
  }

  void add(PairChecksum other) {
    add(other.value, other.pairs, other.bytes);
  }

  void add(long otherValue, long otherPairs, long otherBytes) {
    value += otherValue;
    pairs += otherPairs;
    bytes += otherBytes;
  }

  public long value() {
    return value;
  }

  public long pairs() {
    return pairs;
  }

  /// The size of all keys and values.
  public long bytes() {
    return bytes;
  }

  boolean matches(PairChecksum other) {
    return value == other.value && pairs == other.pairs && bytes == other.bytes;
  }

  @Override
  public String toString() {
    return "%d pairs of %d bytes with checksum %016x".formatted(pairs, bytes, value);
  }
}
