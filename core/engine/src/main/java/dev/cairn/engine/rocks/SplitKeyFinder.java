package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Cursor;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Finds keys that split a range into parts of roughly equal size.
///
/// A small range is scanned and split exactly. In a larger one, each split key is found by
/// bisection: take the midpoint of two existing keys, seek to the next existing key, and estimate
/// the size before it. A split key costs at most [#STEPS_MAX] seeks and size estimates, however
/// large the range.
final class SplitKeyFinder {
  /// The maximum number of pairs to scan.
  private static final int SCANNED_PAIRS_MAX = 4096;

  /// The maximum bytes of keys and values to scan.
  private static final long SCANNED_BYTES_MAX = 4 << 20;

  private static final int FIRST_PAIRS = 128;

  /// A smaller estimate is too rough to rely on.
  private static final long ESTIMATE_BYTES_MIN = 1 << 20;

  /// Each step halves the key space, so this resolves keys that differ within 12 bytes.
  private static final int STEPS_MAX = 96;

  /// A split key may be off by the size of a part divided by this.
  private static final int TOLERANCE_DIVISOR = 16;

  private SplitKeyFinder() {}

  /// `cursor` iterates over `range`; `sizeOf` estimates the size of a range in bytes.
  static List<byte[]> find(
      Cursor cursor, KeyRange range, int parts, ToLongFunction<KeyRange> sizeOf) {
    if (parts < 2 || !cursor.seekToFirst()) {
      return List.of();
    }
    byte[] first = cursor.key();
    List<byte[]> exact = scan(cursor, parts, sizeOf.applyAsLong(range));
    return exact != null ? exact : bisect(cursor, first, range, parts, sizeOf);
  }

  /// The exact split keys, or null if the range is too large to scan.
  private static @Nullable List<byte[]> scan(Cursor cursor, int parts, long estimatedBytes) {
    var keys = new ArrayList<byte[]>();
    var ends = new ArrayList<Long>();
    long bytes = 0;
    do {
      if (keys.size() == SCANNED_PAIRS_MAX
          || bytes > SCANNED_BYTES_MAX
          || cannotFinish(keys.size(), bytes, estimatedBytes)) {
        return null;
      }
      byte[] key = cursor.key();
      keys.add(key);
      bytes += key.length + cursor.valueLength();
      ends.add(bytes);
    } while (cursor.next());
    var splitKeys = new ArrayList<byte[]>();
    for (int i = 1; i < keys.size() && splitKeys.size() < parts - 1; i++) {
      if (ends.get(i - 1) >= share(bytes, splitKeys.size() + 1, parts)) {
        splitKeys.add(keys.get(i));
      }
    }
    return splitKeys;
  }

  /// Whether the first pairs show that the range has too many for a scan.
  private static boolean cannotFinish(int pairs, long bytes, long estimatedBytes) {
    return pairs == FIRST_PAIRS
        && estimatedBytes > Math.max(ESTIMATE_BYTES_MIN, bytes / pairs * SCANNED_PAIRS_MAX);
  }

  private static List<byte[]> bisect(
      Cursor cursor, byte[] first, KeyRange range, int parts, ToLongFunction<KeyRange> sizeOf) {
    long total = sizeOf.applyAsLong(range);
    if (!cursor.seekToLast()) {
      return List.of();
    }
    byte[] last = cursor.key();
    var splitKeys = new ArrayList<byte[]>();
    byte[] low = first;
    var estimator = new SizeEstimator(range.start(), total / parts / TOLERANCE_DIVISOR, sizeOf);
    for (int part = 1; part < parts; part++) {
      byte[] splitKey = findSplitKey(cursor, low, last, share(total, part, parts), estimator);
      if (Arrays.compareUnsigned(splitKey, low) <= 0) {
        continue;
      }
      splitKeys.add(splitKey);
      low = splitKey;
    }
    return splitKeys;
  }

  /// A key between `low` and `high` with about `targetBytes` bytes before it.
  private static byte[] findSplitKey(
      Cursor cursor, byte[] low, byte[] high, long targetBytes, SizeEstimator estimator) {
    byte[] below = low;
    byte[] above = high;
    for (int step = 0; step < STEPS_MAX; step++) {
      byte[] middle = midpoint(below, above);
      if (Arrays.compareUnsigned(middle, below) <= 0) {
        break;
      }
      if (!cursor.seek(middle)) {
        break;
      }
      byte[] found = cursor.key();
      if (Arrays.compareUnsigned(found, above) >= 0) {
        // The upper half is empty, so continue from the last key of the lower half.
        if (!cursor.seekForPrevious(middle)) {
          break;
        }
        byte[] before = cursor.key();
        if (Arrays.compareUnsigned(before, below) <= 0) {
          break;
        }
        found = before;
      }
      long before = estimator.bytesBefore(found);
      if (Math.abs(before - targetBytes) <= estimator.slack) {
        return found;
      }
      if (before < targetBytes) {
        below = found;
      } else {
        above = found;
      }
    }
    return above;
  }

  /// The approximate midpoint of two keys, read as numbers two bytes longer than the longer key.
  private static byte[] midpoint(byte[] below, byte[] above) {
    int digits = Math.max(below.length, above.length) + 2;
    BigInteger sum =
        new BigInteger(1, Arrays.copyOf(below, digits))
            .add(new BigInteger(1, Arrays.copyOf(above, digits)));
    byte[] half = sum.shiftRight(1).toByteArray();
    var key = new byte[digits];
    int length = Math.min(half.length, digits);
    System.arraycopy(half, half.length - length, key, digits - length, length);
    return key;
  }

  private static long share(long total, int part, int parts) {
    return Math.round((double) total * part / parts);
  }

  /// Estimates the bytes from `start` to a key. A split key may be off by `slack` bytes.
  private record SizeEstimator(Key start, long slack, ToLongFunction<KeyRange> sizeOf) {
    long bytesBefore(byte[] key) {
      return sizeOf.applyAsLong(new KeyRange(start, Key.of(key)));
    }
  }
}
