package dev.cairn.coprocessor.codec;

import dev.cairn.base.bytes.PairBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A reusable batch of key-value pairs. A pair either brings its own arrays or is copied into a
/// shared one, where decoders can read it in place.
public final class Pairs {
  /// Has an empty pair for each that has its own arrays.
  private final PairBuffer shared = new PairBuffer();

  private byte[] @Nullable [] keys = new byte[8] @Nullable [];
  private byte[] @Nullable [] values = new byte[8] @Nullable [];
  private long[] commitTimestamps = new long[8];
  private int size;
  private long bytes;

  public void add(byte[] key, byte[] value, long commitTs) {
    var _ = shared.allocate(0, 0);
    count(key.length + (long) value.length, commitTs);
    keys[size - 1] = key;
    values[size - 1] = value;
  }

  /// Adds a copy of a pair that lies in `source`.
  public void add(
      byte[] source, int keyStart, int keyEnd, int valueStart, int valueEnd, long commitTs) {
    int keyLength = keyEnd - keyStart;
    int valueLength = valueEnd - valueStart;
    int start = shared.allocate(keyLength, valueLength);
    System.arraycopy(source, keyStart, shared.bytes(), start, keyLength);
    System.arraycopy(source, valueStart, shared.bytes(), start + keyLength, valueLength);
    count(keyLength + (long) valueLength, commitTs);
  }

  private void count(long pairBytes, long commitTs) {
    if (size == keys.length) {
      grow();
    }
    commitTimestamps[size++] = commitTs;
    bytes += pairBytes;
  }

  private void grow() {
    keys = Arrays.copyOf(keys, size * 2);
    values = Arrays.copyOf(values, size * 2);
    commitTimestamps = Arrays.copyOf(commitTimestamps, size * 2);
  }

  public void clear() {
    shared.clear();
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
    byte[] key = keys[row];
    if (key == null) {
      key = shared.copyKey(row);
      keys[row] = key;
    }
    return key;
  }

  public byte[] value(int row) {
    byte[] value = values[row];
    if (value == null) {
      value = shared.copyValue(row);
      values[row] = value;
    }
    return value;
  }

  /// Points `view` at a value without copying it. Returns false if it is not in row format 2.
  boolean wrapRow(int row, RowV2 view) {
    byte[] own = values[row];
    byte[] array = own == null ? shared.bytes() : own;
    int start = own == null ? shared.valueStart(row) : 0;
    int end = own == null ? shared.valueEnd(row) : own.length;
    if (start == end || !RowV2.startsAt(array, start)) {
      return false;
    }
    view.wrap(array, start, end);
    return true;
  }

  public long commitTs(int row) {
    return commitTimestamps[row];
  }
}
