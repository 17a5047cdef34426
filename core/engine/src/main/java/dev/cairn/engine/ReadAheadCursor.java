package dev.cairn.engine;

import dev.cairn.base.bytes.PairBuffer;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A cursor that takes small pairs from another in batches, because a call into RocksDB costs more
/// than copying one. Not thread-safe.
///
/// It reads no further than the caller [expects][#expect], since a step may have to pass any number
/// of deleted keys. It stops reading ahead for good after a move that is not forward, or a seek.
public final class ReadAheadCursor implements Cursor {
  private static final int BATCH_PAIRS_MAX = 64;
  private static final int BATCH_BYTES = 3 << 10;

  /// If fewer fill a batch, the pairs are too large to be copied twice.
  private static final int BATCH_PAIRS_MIN = 4;

  private final Cursor cursor;

  /// Empty if the current pair is that of `cursor`.
  private PairBuffer batch = new PairBuffer();

  private int index;
  private int expected;
  private boolean readsAhead = true;

  /// Takes ownership of `cursor`.
  public ReadAheadCursor(Cursor cursor) {
    this.cursor = cursor;
  }

  /// Says how many further pairs the caller will read if the range has them.
  public void expect(int pairs) {
    expected = pairs;
  }

  @Override
  public boolean seekToFirst() {
    return fillBatch(cursor.seekToFirst());
  }

  @Override
  public boolean next() {
    if (++index < batch.size()) {
      return true;
    }
    boolean hasEnded = batch.size() > 0 && !cursor.valid();
    return fillBatch(!hasEnded && cursor.next());
  }

  private boolean fillBatch(boolean isValid) {
    if (!readsAhead && batch.size() > 0) {
      // The request's memory does not count a buffer that a large pair has grown.
      batch = new PairBuffer();
    }
    batch.clear();
    index = 0;
    if (isValid && readsAhead && expected >= BATCH_PAIRS_MIN) {
      cursor.readInto(batch, Math.min(expected, BATCH_PAIRS_MAX), BATCH_BYTES);
      readsAhead = batch.size() >= BATCH_PAIRS_MIN && batch.usedBytes() <= 2 * BATCH_BYTES;
    }
    return isValid;
  }

  private boolean stopReadingAhead(boolean isValid) {
    readsAhead = false;
    return fillBatch(isValid);
  }

  @Override
  public boolean seekToLast() {
    return stopReadingAhead(cursor.seekToLast());
  }

  @Override
  public boolean seek(byte[] key) {
    return stopReadingAhead(cursor.seek(key));
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    return stopReadingAhead(cursor.seekForPrevious(key));
  }

  @Override
  public boolean previous() {
    return stopReadingAhead((batch.size() == 0 || cursor.seek(key())) && cursor.previous());
  }

  @Override
  public boolean valid() {
    return batch.size() > 0 || cursor.valid();
  }

  @Override
  public byte[] key() {
    return batch.size() == 0 ? cursor.key() : batch.copyKey(index);
  }

  @Override
  public byte[] value() {
    return batch.size() == 0 ? cursor.value() : batch.copyValue(index);
  }

  @Override
  public int valueLength() {
    return batch.size() == 0
        ? cursor.valueLength()
        : batch.valueEnd(index) - batch.valueStart(index);
  }

  /// The value within its batch, which the next move may overwrite, or null if it is not in one.
  public @Nullable ByteBuffer valueInBatch() {
    return batch.size() == 0
        ? null
        : ByteBuffer.wrap(batch.bytes(), batch.valueStart(index), valueLength());
  }

  @Override
  public void close() {
    cursor.close();
  }
}
