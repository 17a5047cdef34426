package dev.cairn.base.bytes;

import java.util.Arrays;

/// Key-value pairs in one reusable array, so that a scan allocates nothing per pair. Not
/// thread-safe.
public final class PairBuffer {
  private static final int BYTES_MIN = 4 << 10;
  private static final int PAIRS_MIN = 8;
  private static final int OFFSETS_PER_PAIR = 3;

  private byte[] bytes = {};

  /// For each pair: where its key starts, where its value starts, and where that ends.
  private int[] offsets = new int[OFFSETS_PER_PAIR * PAIRS_MIN];

  private int size;
  private int used;

  /// Creates an empty buffer.
  public PairBuffer() {}

  /// Adds a pair whose content the caller then copies into [#bytes]: the key at the returned
  /// offset, and the value right after it.
  public int allocate(int keyLength, int valueLength) {
    int start = used;
    int at = OFFSETS_PER_PAIR * size++;
    used += keyLength + valueLength;
    if (used > bytes.length || at == offsets.length) {
      grow();
    }
    offsets[at] = start;
    offsets[at + 1] = start + keyLength;
    offsets[at + 2] = used;
    return start;
  }

  private void grow() {
    if (used > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(used, Math.max(BYTES_MIN, 2 * bytes.length)));
    }
    if (OFFSETS_PER_PAIR * size > offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
    }
  }

  /// Adds a copy of a pair.
  public void add(byte[] key, byte[] value) {
    int start = allocate(key.length, value.length);
    System.arraycopy(key, 0, bytes, start, key.length);
    System.arraycopy(value, 0, bytes, start + key.length, value.length);
  }

  /// Removes the first `length` bytes of each key from pair `first` on.
  public void dropKeyPrefix(int first, int length) {
    for (int pair = first; pair < size; pair++) {
      offsets[OFFSETS_PER_PAIR * pair] += length;
    }
  }

  public void clear() {
    size = 0;
    used = 0;
  }

  /// The number of pairs.
  public int size() {
    return size;
  }

  public int usedBytes() {
    return used;
  }

  /// The array that the offsets refer to. Adding a pair may replace it.
  public byte[] bytes() {
    return bytes;
  }

  public int keyStart(int pair) {
    return offsets[OFFSETS_PER_PAIR * pair];
  }

  /// Also the end of the key.
  public int valueStart(int pair) {
    return offsets[OFFSETS_PER_PAIR * pair + 1];
  }

  public int valueEnd(int pair) {
    return offsets[OFFSETS_PER_PAIR * pair + 2];
  }

  public byte[] copyKey(int pair) {
    return Arrays.copyOfRange(bytes, keyStart(pair), valueStart(pair));
  }

  public byte[] copyValue(int pair) {
    return Arrays.copyOfRange(bytes, valueStart(pair), valueEnd(pair));
  }
}
