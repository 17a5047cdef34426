package dev.cairn.server.raw;

import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.engine.Cursor;
import dev.cairn.server.handler.EncodedPairs;

/// The pairs of a cursor, in one direction. A forward scan takes small pairs from the engine in
/// batches, because a call into RocksDB costs more than copying one. Not thread-safe.
final class ScannedPairs {
  private static final int BATCH_PAIRS_MAX = 64;
  private static final int BATCH_BYTES = 3 << 10;

  /// If fewer fill a batch, the pairs are too large to be copied twice.
  private static final int BATCH_PAIRS_MIN = 4;

  private final Cursor cursor;
  private final boolean reverse;

  /// Empty if the current pair is the cursor's.
  private PairBuffer batch = new PairBuffer();

  private int index;
  private boolean hasStarted;
  private boolean hasLargePairs;

  ScannedPairs(Cursor cursor, boolean reverse) {
    this.cursor = cursor;
    this.reverse = reverse;
  }

  /// Moves to the next pair, and returns false if there is none.
  ///
  /// @param wanted how many further values the caller will read, at least, if the range has them
  boolean next(int wanted) {
    if (++index < batch.size()) {
      return true;
    }
    if (hasLargePairs && batch.size() > 0) {
      // The request's memory does not count a buffer that a large pair has grown.
      batch = new PairBuffer();
    }
    batch.clear();
    index = 0;
    if (!move()) {
      return false;
    }
    if (wanted >= BATCH_PAIRS_MIN && !reverse && !hasLargePairs) {
      cursor.readInto(batch, Math.min(wanted, BATCH_PAIRS_MAX), BATCH_BYTES);
      hasLargePairs = batch.size() < BATCH_PAIRS_MIN || batch.usedBytes() > 2 * BATCH_BYTES;
    }
    return true;
  }

  private boolean move() {
    if (hasStarted) {
      return cursor.valid() && (reverse ? cursor.previous() : cursor.next());
    }
    hasStarted = true;
    return reverse ? cursor.seekToLast() : cursor.seekToFirst();
  }

  byte[] key() {
    return batch.size() == 0 ? cursor.key() : batch.copyKey(index);
  }

  byte[] value() {
    return batch.size() == 0 ? cursor.value() : batch.copyValue(index);
  }

  /// Adds the current value to `out` under `key`, and returns its length.
  int addTo(EncodedPairs out, byte[] key) {
    if (batch.size() == 0) {
      byte[] value = cursor.value();
      out.add(key, value, value.length);
      return value.length;
    }
    int length = valueLength();
    out.addCopy(key, batch.bytes(), batch.valueStart(index), length);
    return length;
  }

  int valueLength() {
    return batch.size() == 0
        ? cursor.valueLength()
        : batch.valueEnd(index) - batch.valueStart(index);
  }
}
