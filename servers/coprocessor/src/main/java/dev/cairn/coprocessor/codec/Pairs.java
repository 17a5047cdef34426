package dev.cairn.coprocessor.codec;

import java.util.Arrays;

/// A reusable batch of key-value pairs.
public final class Pairs {
  private byte[][] keys = new byte[8][];
  private byte[][] values = new byte[8][];
  private long[] commitTimestamps = new long[8];
  private int size;
  private long bytes;

  public void add(byte[] key, byte[] value, long commitTs) {
    if (size == keys.length) {
      keys = Arrays.copyOf(keys, size * 2);
      values = Arrays.copyOf(values, size * 2);
      commitTimestamps = Arrays.copyOf(commitTimestamps, size * 2);
    }
    keys[size] = key;
    values[size] = value;
    commitTimestamps[size++] = commitTs;
    bytes += key.length + (long) value.length;
  }

  public void clear() {
    Arrays.fill(keys, 0, size, null);
    Arrays.fill(values, 0, size, null);
    size = 0;
    bytes = 0;
  }

  public int size() {
    return size;
  }

  /// The total length of the keys and values.
  public long bytes() {
    return bytes;
  }

  public byte[] key(int row) {
    return keys[row];
  }

  public byte[] value(int row) {
    return values[row];
  }

  public long commitTs(int row) {
    return commitTimestamps[row];
  }
}
