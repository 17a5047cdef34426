package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.Cursor;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/// A [Cursor] over a RocksDB iterator. RocksDB keeps pointers to the bounds, so the slices must
/// live as long as the iterator. Not thread-safe.
final class RocksCursor implements Cursor {
  private static final ByteBuffer EMPTY_BUFFER = ByteBuffer.allocateDirect(0);

  private final RocksIterator iterator;
  private final ReadOptions options;
  private final @Nullable Slice lower;
  private final @Nullable Slice upper;
  private final RocksReader reader;
  private final AtomicInteger openCursors;
  private final ScanMeter meter;
  private boolean valid;
  private boolean closed;

  private RocksCursor(
      RocksIterator iterator,
      ReadOptions options,
      @Nullable Slice lower,
      @Nullable Slice upper,
      RocksReader reader,
      ScanMeter meter) {
    this.meter = meter;
    this.iterator = iterator;
    this.options = options;
    this.lower = lower;
    this.upper = upper;
    this.reader = reader;
    this.openCursors = reader.openCursors();
    openCursors.incrementAndGet();
  }

  /// Takes ownership of `options`.
  static RocksCursor open(
      RocksDB db,
      ColumnFamilyHandle family,
      ReadOptions options,
      KeyRange range,
      RocksReader reader,
      ScanMeter meter) {
    Slice lower = range.start().isEmpty() ? null : new Slice(range.start().bytes());
    Slice upper = range.end().isEmpty() ? null : new Slice(range.end().bytes());
    if (lower != null) {
      options.setIterateLowerBound(lower);
    }
    if (upper != null) {
      options.setIterateUpperBound(upper);
    }
    return new RocksCursor(db.newIterator(family, options), options, lower, upper, reader, meter);
  }

  @Override
  public boolean seekToFirst() {
    meter.atStart();
    meter.beforeMove();
    iterator.seekToFirst();
    return updateValidity(ScanMeter.Move.SEEK);
  }

  @Override
  public boolean seekToLast() {
    meter.atEnd();
    meter.beforeMove();
    iterator.seekToLast();
    return updateValidity(ScanMeter.Move.SEEK_BACK);
  }

  @Override
  public boolean seek(byte[] key) {
    meter.at(key);
    meter.beforeMove();
    iterator.seek(key);
    return updateValidity(ScanMeter.Move.SEEK);
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    meter.at(key);
    meter.beforeMove();
    iterator.seekForPrev(key);
    return updateValidity(ScanMeter.Move.SEEK_BACK);
  }

  @Override
  public boolean next() {
    checkValid();
    meter.beforeMove();
    iterator.next();
    return updateValidity(ScanMeter.Move.NEXT);
  }

  @Override
  public boolean previous() {
    checkValid();
    meter.beforeMove();
    iterator.prev();
    return updateValidity(ScanMeter.Move.PREVIOUS);
  }

  @Override
  public boolean valid() {
    return valid;
  }

  @Override
  public byte[] key() {
    checkValid();
    byte[] key = iterator.key();
    meter.at(key);
    return key;
  }

  @Override
  public byte[] value() {
    checkValid();
    return iterator.value();
  }

  @Override
  public int valueLength() {
    checkValid();
    return iterator.value(EMPTY_BUFFER.duplicate());
  }

  @Override
  public boolean readInto(PairBuffer out, int pairsMax, int bytesMax) {
    if (!NativeApi.IS_AVAILABLE) {
      return Cursor.super.readInto(out, pairsMax, bytesMax);
    }
    checkValid();
    int first = out.size();
    meter.beforeMove();
    NativeIterator.readInto(iterator, out, pairsMax, bytesMax);
    meter.at(out.copyKey(first));
    return updateValidity(ScanMeter.Move.NEXT, out.size() - first);
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    valid = false;
    iterator.close();
    options.close();
    if (lower != null) {
      lower.close();
    }
    if (upper != null) {
      upper.close();
    }
    openCursors.decrementAndGet();
    meter.finish();
  }

  private boolean updateValidity(ScanMeter.Move move) {
    return updateValidity(move, 1);
  }

  /// Only the status distinguishes the end of the range from a corrupt block.
  private boolean updateValidity(ScanMeter.Move move, int count) {
    valid = iterator.isValid();
    meter.afterMoves(move, count, iterator, valid);
    if (!valid) {
      try {
        iterator.status();
      } catch (RocksDBException e) {
        throw reader.failure("scan a range", e);
      }
    }
    return valid;
  }

  private void checkValid() {
    Invariant.check(valid, "the cursor is not positioned on a key");
  }
}
