package dev.cairn.coprocessor.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.codec.Pairs;
import dev.cairn.coprocessor.storage.KvCursor;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.mvcc.read.BatchScanner;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a range in portions, each with a scanner of its own, so that no engine iterator stays open
/// while the request waits for its next step. A lock in a portion matters only once it is reached.
final class MvccCursor implements KvCursor {
  private static final int PORTION_BYTES_MAX = 256 << 10;
  private static final int BATCH_PAIRS_MIN = 16;
  private static final byte[] NO_BYTES = {};

  private final MvccSource source;
  private final KvSource.Order order;
  private final boolean keysOnly;
  private final List<Key> keys = new ArrayList<>();
  private final List<GetResult> results = new ArrayList<>();

  /// The stored keys after the portion; null once the range has ended.
  private @Nullable KeyRange unread;

  private int next;
  private int portionPairsMax;
  private long portionBytes;
  private byte[] key = NO_BYTES;
  private byte[] value = NO_BYTES;
  private long commitTs;

  MvccCursor(MvccSource source, @Nullable KeyRange stored, KvSource.Order order, boolean keysOnly) {
    this.source = source;
    this.unread = stored;
    this.order = order;
    this.keysOnly = keysOnly;
  }

  /// A cursor over the result of a point get.
  static MvccCursor ofKey(MvccSource source, Key stored, GetResult result) {
    var cursor = new MvccCursor(source, null, KvSource.Order.ASCENDING, false);
    if (!(result instanceof GetResult.NotFound)) {
      var _ = cursor.add(stored, result);
    }
    return cursor;
  }

  @Override
  public boolean next(int expected) {
    if (next == keys.size() && !readPortion(Math.max(1, expected))) {
      return false;
    }
    var stored = keys.get(next);
    var result = results.get(next++);
    if (!(result instanceof GetResult.Value found)) {
      throw new KeyErrorException(stored, result);
    }
    value = found.bytes();
    commitTs = found.commitTs();
    key = source.consume(stored, value);
    return true;
  }

  @Override
  public boolean tryReadInto(Pairs out, int pairsMax, int bytesMax) {
    var range = unread;
    int wanted = pairsMax - out.size();
    if (range == null
        || next < keys.size()
        || order != KvSource.Order.ASCENDING
        || wanted < BATCH_PAIRS_MIN) {
      return false;
    }
    switch (source.readBatch(range, wanted, keysOnly, out, bytesMax)) {
      case BatchScanner.Progress.Declined _ -> {
        return false;
      }
      case BatchScanner.Progress.Through(var last) -> unread = after(last, range);
      case BatchScanner.Progress.Finished _ -> unread = null;
    }
    return true;
  }

  private boolean readPortion(int pairsMax) {
    var range = unread;
    if (range == null) {
      return false;
    }
    keys.clear();
    results.clear();
    next = 0;
    portionBytes = 0;
    portionPairsMax = pairsMax;
    var scanner = source.scanner(range, keysOnly);
    switch (order) {
      case ASCENDING -> scanner.scanForward(pairsMax, this::add);
      case DESCENDING -> scanner.scanBackward(this::add);
    }
    unread = isPortionFull() ? after(keys.getLast(), range) : null;
    return !keys.isEmpty();
  }

  private boolean add(Key stored, GetResult result) {
    keys.add(stored);
    results.add(result);
    portionBytes += stored.length();
    if (result instanceof GetResult.Value found) {
      portionBytes += found.bytes().length;
    }
    return !isPortionFull();
  }

  private boolean isPortionFull() {
    return keys.size() >= portionPairsMax || portionBytes >= PORTION_BYTES_MAX;
  }

  /// The part of `range` beyond all versions of `last`, or null.
  private @Nullable KeyRange after(Key last, KeyRange range) {
    if (order == KvSource.Order.DESCENDING) {
      return last.equals(range.start()) ? null : new KeyRange(range.start(), last);
    }
    var start = Key.of(StoredKeys.version(last, 0)).next();
    return range.contains(start) ? new KeyRange(start, range.end()) : null;
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] value() {
    return value;
  }

  @Override
  public long commitTs() {
    if (commitTs == 0) {
      throw source.unresolvedLock(keys.get(next - 1));
    }
    return commitTs;
  }

  @Override
  public void close() {
    unread = null;
  }
}
