package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.Arrays;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// A forward scan that reads write records in batches, and allocates nothing for a row with a short
/// value. It gives the results of [MvccScanner], and leaves to that the cases that it is not made
/// for: locks that matter, checked reads, and keys with many versions. Not thread-safe.
public final class BatchScanner {
  private static final byte[] NO_BYTES = {};
  private static final int BATCH_BYTES = 128 << 10;

  /// With more records per key, seeking is faster than reading them all.
  private static final int RECORDS_PER_KEY_MAX = 12;

  private final Snapshot snapshot;
  private final NavigableMap<Key, Lock> memoryLocks;
  private final MvccReadOptions options;
  private final PairBuffer records = new PairBuffer();
  private boolean isSuitable;

  /// Receives rows in order, with the clients' keys.
  public interface Sink {
    /// A row that lies in `bytes`, which is valid only during the call.
    void accept(
        byte[] bytes, int keyStart, int keyEnd, int valueStart, int valueEnd, long commitTs);

    /// A row whose arrays the sink may keep.
    void accept(byte[] key, byte[] value, long commitTs);

    /// Ends the batch early. Short values add little, so it is asked only after other rows.
    boolean isFull();
  }

  /// How far a batch has got.
  public sealed interface Progress {
    /// Nothing was read; use [MvccScanner].
    record Declined() implements Progress {}

    /// All keys up to this stored key were read.
    record Through(Key last) implements Progress {}

    /// The range has ended.
    record Finished() implements Progress {}
  }

  /// See [MvccScanner] for `memoryLocks`.
  public BatchScanner(
      Snapshot snapshot, NavigableMap<Key, Lock> memoryLocks, MvccReadOptions options) {
    this.snapshot = snapshot;
    this.memoryLocks = memoryLocks;
    this.options = options;
    this.isSuitable = options.isolation() != MvccReadOptions.Isolation.READ_COMMITTED_CHECKED;
  }

  /// Reads at most `rowsMax` rows, possibly none, from the start of a range of stored keys.
  public Progress read(KeyRange range, int rowsMax, boolean keysOnly, Sink sink) {
    if (!isSuitable) {
      return new Progress.Declined();
    }
    records.clear();
    boolean more;
    try (var writes = snapshot.cursor(ColumnFamily.WRITE, range)) {
      more = writes.seekToFirst() && writes.readInto(records, rowsMax, BATCH_BYTES);
    }
    if (more && !isVersion(records.size() - 1)) {
      return new Progress.Declined();
    }
    var last = more ? storedKey(records.size() - 1) : null;
    if (hasLockThatMatters(last == null ? range : new KeyRange(range.start(), last.next()))) {
      return new Progress.Declined();
    }
    try (var batch = new Batch(range, keysOnly, sink)) {
      var stoppedAt = batch.readRows();
      last = stoppedAt == null ? last : stoppedAt;
    }
    return last == null ? new Progress.Finished() : new Progress.Through(last);
  }

  private boolean hasLockThatMatters(KeyRange range) {
    if (!options.checksLocks()) {
      return false;
    }
    for (var lock : memoryLocks.tailMap(range.start(), true).entrySet()) {
      if (!range.contains(lock.getKey())) {
        break;
      }
      if (matters(lock.getKey(), lock.getValue())) {
        return true;
      }
    }
    try (var locks = TxnCursor.locks(snapshot, range)) {
      for (boolean more = locks.seekToFirst(); more; more = locks.next()) {
        var key = Key.of(locks.key());
        if (matters(key, Lock.decode(key, locks.value()))) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean matters(Key key, Lock lock) {
    return options.checkLock(key, lock) != MvccReadOptions.LockEffect.BYPASS;
  }

  /// False for the pair of a raw client.
  private boolean isVersion(int record) {
    return MemComparable.isEncoded(records.bytes(), records.keyStart(record), keyEnd(record));
  }

  private int keyEnd(int record) {
    return records.valueStart(record) - Long.BYTES;
  }

  private long commitTs(int record) {
    return StoredKeys.timestampAt(records.bytes(), keyEnd(record));
  }

  private Key storedKey(int record) {
    return Key.of(Arrays.copyOfRange(records.bytes(), records.keyStart(record), keyEnd(record)));
  }

  /// The first version from `record` on, or the number of records.
  private int skipRaw(int record) {
    int next = record;
    while (next < records.size() && !isVersion(next)) {
      next++;
    }
    return next;
  }

  private boolean haveSameKey(int one, int other) {
    byte[] bytes = records.bytes();
    return Arrays.equals(
        bytes, records.keyStart(one), keyEnd(one), bytes, records.keyStart(other), keyEnd(other));
  }

  /// Turns the records into rows.
  private final class Batch implements AutoCloseable {
    private final KeyRange range;
    private final LongValueReader values;
    private final boolean keysOnly;
    private final Sink sink;
    private @Nullable Cursor writes;

    Batch(KeyRange range, boolean keysOnly, Sink sink) {
      this.range = range;
      this.values = new LongValueReader(snapshot, range);
      this.keysOnly = keysOnly;
      this.sink = sink;
    }

    /// Returns the key after which the sink was full, or null.
    @Nullable Key readRows() {
      int keys = 0;
      int next = skipRaw(0);
      while (next < records.size()) {
        // The key's first record that is not too new, or its last one.
        int record = next;
        next = skipRaw(next + 1);
        while (next < records.size() && haveSameKey(record, next)) {
          record = isTooNew(record) ? next : record;
          next = skipRaw(next + 1);
        }
        keys++;
        // Only the last key can have further records.
        boolean isInvisible = isTooNew(record) && next < records.size();
        if (!isInvisible && !tryPlainRow(record)) {
          var key = storedKey(record);
          readRow(key, record);
          if (sink.isFull()) {
            return key;
          }
        }
      }
      isSuitable = records.size() <= RECORDS_PER_KEY_MAX * keys;
      return null;
    }

    private boolean isTooNew(int record) {
      return Timestamps.isAfter(commitTs(record), options.timestamp());
    }

    private boolean tryPlainRow(int record) {
      byte[] bytes = records.bytes();
      int end = records.valueEnd(record);
      int valueStart = WriteRecord.plainValueStart(bytes, records.valueStart(record), end);
      if (valueStart < 0 || isTooNew(record)) {
        return false;
      }
      int keyStart = records.keyStart(record);
      int keyEnd = MemComparable.decodeInPlace(bytes, keyStart, keyEnd(record));
      sink.accept(bytes, keyStart, keyEnd, keysOnly ? end : valueStart, end, commitTs(record));
      return true;
    }

    private void readRow(Key key, int record) {
      var write = WriteRecord.decode(records.copyKey(record), records.copyValue(record));
      boolean decides =
          !isTooNew(record) && write.kind().isChange() && write.isValidAt(options.timestamp());
      var version = decides ? new Version(commitTs(record), write) : lookUp(key);
      if (version != null && version.isPut()) {
        byte[] value = keysOnly ? NO_BYTES : version.record().shortValue();
        sink.accept(
            StoredKeys.clientKey(key),
            value == null ? values.read(key, version.record().startTs()) : value,
            version.commitTs());
      }
    }

    /// The visible put or delete, if the key's records in the batch do not show it at once.
    private @Nullable Version lookUp(Key key) {
      var cursor = writes == null ? TxnCursor.writes(snapshot, range) : writes;
      writes = cursor;
      var newest =
          cursor.seek(StoredKeys.version(key, options.timestamp()))
              ? MvccReader.currentVersion(cursor, key)
              : null;
      return newest == null
          ? null
          : MvccReader.getPutOrDelete(cursor, newest, key, options.timestamp());
    }

    @Override
    public void close() {
      values.close();
      if (writes != null) {
        writes.close();
      }
    }
  }
}
