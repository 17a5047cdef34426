package dev.cairn.coprocessor.scan;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.codec.Pairs;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.storage.KvCursor;
import dev.cairn.coprocessor.storage.KvSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the pairs of a list of ranges in batches, whose memory it accounts for. Not thread-safe.
public final class RangeScanner implements AutoCloseable {
  /// A batch ends with the pair that takes it to this size.
  static final int BATCH_BYTES_MAX = 1 << 20;

  /// Bounds the work of a batch when the ranges are empty.
  private static final int BATCH_RANGES_MAX = Batch.ROWS_MAX;

  private static final byte[] NO_VALUE = {};

  private final List<KeyRange> ranges;
  private final KvSource source;
  private final KvSource.Order order;
  private final Parts parts;
  private final MemoryBudget memory;
  private final long[] rowsPerRange;
  private final Pairs pairs = new Pairs();
  private @Nullable KvCursor cursor;
  private int rangeIndex;
  private long reservedBytes;

  /// The last key read from the current range.
  private byte @Nullable [] lastKey;

  /// What is read besides the keys.
  public record Parts(boolean values, boolean commitTs) {
    public static final Parts KEYS = new Parts(false, false);
    public static final Parts VALUES = new Parts(true, false);
  }

  /// @param ranges ascending; for a descending scan, in either order
  public RangeScanner(
      List<KeyRange> ranges,
      KvSource source,
      KvSource.Order order,
      Parts parts,
      MemoryBudget memory) {
    boolean mustReverse =
        order == KvSource.Order.DESCENDING
            && !ranges.isEmpty()
            && ranges.getFirst().start().compareTo(ranges.getLast().start()) < 0;
    this.ranges = mustReverse ? ranges.reversed() : ranges;
    this.source = source;
    this.order = order;
    this.parts = parts;
    this.memory = memory;
    this.rowsPerRange = new long[ranges.size()];
  }

  /// Reads at most `expected` pairs, possibly none. They are valid until the next call.
  public Pairs next(int expected) {
    pairs.clear();
    int rangeLimit = Math.min(ranges.size(), rangeIndex + BATCH_RANGES_MAX);
    while (rangeIndex < rangeLimit && hasRoom(expected)) {
      readRange(expected);
    }
    // The columns decoded from the pairs take about as much again.
    long needed = 2 * pairs.bytes();
    if (needed > reservedBytes) {
      memory.reserve(needed - reservedBytes);
      reservedBytes = needed;
    }
    return pairs;
  }

  public boolean isFinished() {
    return rangeIndex == ranges.size();
  }

  private boolean hasRoom(int expected) {
    return pairs.size() < expected && pairs.bytes() < BATCH_BYTES_MAX;
  }

  private void readRange(int expected) {
    var current =
        cursor == null ? source.open(ranges.get(rangeIndex), order, !parts.values) : cursor;
    cursor = current;
    int first = pairs.size();
    boolean hasMore = true;
    while (hasMore && hasRoom(expected)) {
      if (current.tryReadInto(pairs, expected, BATCH_BYTES_MAX)) {
        continue;
      }
      hasMore = current.next(expected - pairs.size());
      if (hasMore) {
        pairs.add(
            current.key(),
            parts.values ? current.value() : NO_VALUE,
            parts.commitTs ? current.commitTs() : 0);
      }
    }
    rowsPerRange[rangeIndex] += pairs.size() - first;
    if (hasMore) {
      lastKey = pairs.key(pairs.size() - 1);
    } else {
      closeCursor();
      lastKey = null;
      rangeIndex++;
    }
  }

  /// See [ScanExecutor#scannedRange]. There must have been a call of [#next].
  KeyRange scannedRange() {
    if (ranges.isEmpty()) {
      return KeyRange.ALL;
    }
    if (order == KvSource.Order.ASCENDING) {
      var end = lastKey == null ? ranges.get(rangeIndex - 1).end() : Key.of(lastKey).next();
      return new KeyRange(ranges.getFirst().start(), end);
    }
    var start = lastKey == null ? ranges.get(rangeIndex - 1).start() : Key.of(lastKey);
    return new KeyRange(start, ranges.getFirst().end());
  }

  long[] rowsPerRange() {
    return rowsPerRange.clone();
  }

  private void closeCursor() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }

  @Override
  public void close() {
    closeCursor();
    memory.release(reservedBytes);
    reservedBytes = 0;
  }
}
