package dev.cairn.server.admission;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/// Remembers the sizes of large values that were loaded recently, by the hashes of their keys. A
/// size may be outdated or that of another key. Thread-safe.
final class LargeValueSizes {
  private static final int SLOTS = 8_191;

  /// Each holds a hash in its upper half, and a size in its lower half.
  private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

  void put(byte[] key, int bytes) {
    int hash = Arrays.hashCode(key);
    slots.set(Math.floorMod(hash, SLOTS), (long) hash << Integer.SIZE | bytes);
  }

  /// Returns 0 if the size is not known.
  int get(byte[] key) {
    int hash = Arrays.hashCode(key);
    long slot = slots.get(Math.floorMod(hash, SLOTS));
    return (int) (slot >> Integer.SIZE) == hash ? (int) slot : 0;
  }
}
