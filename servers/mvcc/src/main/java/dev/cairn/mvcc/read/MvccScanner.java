package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.ReadAheadCursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Scans a range of one snapshot, forward or backward. Not thread-safe.
///
/// A forward scan makes one pass over the write records, in chunks, and merges in the locks of each
/// chunk's range. An unbounded lock cursor would step over every deleted lock up to the end of the
/// Region. A backward scan meets a key's newest version last, so it does a point get per key.
public final class MvccScanner {
  private static final byte[] NO_BYTES = {};

  /// The number of one key's records to step over before seeking to the next key.
  private static final int SEEK_BOUND = 8;

  private static final int CHUNK_ROWS_MAX = 256;

  /// A long run of deleted keys is likely to go on, so it is read in growing batches.
  private static final int DELETED_KEYS_PER_RECORD_AHEAD = 64;

  private final Snapshot snapshot;
  private final KeyRange range;
  private final NavigableMap<Key, Lock> memoryLocks;
  private final LatestWriteCache latestWrites;
  private final MvccReadOptions options;
  private final boolean keysOnly;
  private BiConsumer<Key, RecordException> onDamage =
      (_, problem) -> {
        throw problem;
      };

  /// Receives results in order, except [GetResult.NotFound].
  public interface Sink {
    /// Returns false to stop the scan.
    boolean accept(Key key, GetResult result);
  }

  /// Receives committed versions in the order of their keys.
  public interface VersionSink {
    /// @param value empty for a deletion
    void accept(Key key, Version version, byte[] value);
  }

  /// `memoryLocks` comes from [ConcurrencyManager#prepareSnapshotRead], called before `snapshot`
  /// was taken. With `keysOnly` all values are empty.
  public MvccScanner(
      Snapshot snapshot,
      KeyRange range,
      NavigableMap<Key, Lock> memoryLocks,
      LatestWriteCache latestWrites,
      MvccReadOptions options,
      boolean keysOnly) {
    this.snapshot = snapshot;
    this.range = range;
    this.memoryLocks = memoryLocks;
    this.latestWrites = latestWrites;
    this.options = options;
    this.keysOnly = keysOnly;
  }

  /// A key's visible put, or with `isNewer` the version that fails a checked read.
  private record Row(Key key, Version version, boolean isNewer) {}

  /// Makes [#scanForward] leave out the keys that it cannot read. It passes each at least once to
  /// `skipped`.
  public MvccScanner skippingDamage(Consumer<Key> skipped) {
    onDamage = (key, _) -> skipped.accept(key);
    return this;
  }

  public void scanForward(Sink sink) {
    scanForward(CHUNK_ROWS_MAX, sink);
  }

  /// The same, reading ahead no further than the `expected` number of results, except in a long run
  /// of deleted keys.
  public void scanForward(long expected, Sink sink) {
    var records = new ReadAheadCursor(snapshot.cursor(ColumnFamily.WRITE, range));
    try (var writes = TxnCursor.writes(records);
        var values = new LongValueReader(snapshot, range);
        var getter = new PointGetter(snapshot, memoryLocks, latestWrites, options, keysOnly)) {
      var start = range.start();
      long remaining = expected;
      boolean more = writes.seekToFirst();
      while (true) {
        int size = remaining > 0 ? (int) Math.min(remaining, CHUNK_ROWS_MAX) : CHUNK_ROWS_MAX;
        var rows = more ? readRows(writes, records, size) : List.<Row>of();
        boolean isLast = rows.size() < size;
        var end = isLast ? range.end() : rows.getLast().key().next();
        values.expect(countLongValues(rows));
        if (!mergeLocks(rows, new KeyRange(start, end), values, getter, sink) || isLast) {
          return;
        }
        start = end;
        remaining -= size;
        more = moveToNextKey(writes, rows.getLast().key());
      }
    }
  }

  private static int countLongValues(List<Row> rows) {
    int count = 0;
    for (var row : rows) {
      count += row.version().record().shortValue() == null ? 1 : 0;
    }
    return count;
  }

  /// Passes on each key's newest put or deletion at the read ts, if it was committed after
  /// `afterTs`. It ignores locks, so the caller must have checked them.
  public void scanVersions(long afterTs, VersionSink sink) {
    try (var writes = TxnCursor.writes(snapshot, range);
        var values = new LongValueReader(snapshot, range)) {
      boolean more = writes.seekToFirst();
      while (more) {
        var key = StoredKeys.key(writes.key());
        var newest = MvccReader.currentVersion(writes, key);
        var change =
            newest == null
                ? null
                : MvccReader.getPutOrDelete(writes, newest, key, options.timestamp());
        if (change != null && Timestamps.isAfter(change.commitTs(), afterTs)) {
          sink.accept(key, change, change.isPut() ? value(key, change, values) : NO_BYTES);
        }
        more = moveToNextKey(writes, key);
      }
    }
  }

  /// Reads up to `size` rows from a valid cursor, and does not move on from the last of them.
  /// `records` is the cursor below it.
  private List<Row> readRows(Cursor writes, ReadAheadCursor records, int size) {
    var rows = new ArrayList<Row>(size);
    int keysSinceRow = 0;
    Key key;
    do {
      records.expect(size - rows.size() - 1 + keysSinceRow++ / DELETED_KEYS_PER_RECORD_AHEAD);
      key = StoredKeys.key(writes.key());
      try {
        var row = readKey(writes, key);
        if (row != null) {
          rows.add(row);
          keysSinceRow = 0;
        }
      } catch (RecordException problem) {
        onDamage.accept(key, problem);
      }
    } while (rows.size() < size && moveToNextKey(writes, key));
    return rows;
  }

  /// Reads the key; the cursor must be on its newest record.
  private @Nullable Row readKey(Cursor writes, Key key) {
    var version = MvccReader.currentVersion(writes, key);
    if (version == null) {
      return null;
    }
    if (options.isolation() == MvccReadOptions.Isolation.READ_COMMITTED_CHECKED
        && Timestamps.isAfter(version.commitTs(), options.timestamp())) {
      return new Row(key, version, true);
    }
    var change = MvccReader.getPutOrDelete(writes, version, key, options.timestamp());
    return change != null && change.isPut() ? new Row(key, change, false) : null;
  }

  /// Passes on the results for `chunk`, whose rows are given. Returns false if the sink stops.
  private boolean mergeLocks(
      List<Row> rows, KeyRange chunk, LongValueReader values, PointGetter getter, Sink sink) {
    try (var locks = new LockCursor(chunk)) {
      int next = 0;
      while (true) {
        var row = next < rows.size() ? rows.get(next) : null;
        Key key = locks.key();
        GetResult result = null;
        if (key != null && (row == null || key.compareTo(row.key()) <= 0)) {
          result = checkNextLock(key, locks, getter);
        } else if (row != null) {
          key = row.key();
        } else {
          return true;
        }
        if (row != null && row.key().equals(key)) {
          next++;
          result = result == null ? result(row, values) : result;
        }
        if (result != null
            && !(result instanceof GetResult.NotFound)
            && !sink.accept(key, result)) {
          return false;
        }
      }
    }
  }

  private @Nullable GetResult checkNextLock(Key key, LockCursor locks, PointGetter getter) {
    try {
      return getter.checkLock(key, locks.next());
    } catch (RecordException problem) {
      return skip(key, problem);
    }
  }

  private GetResult skip(Key key, RecordException problem) {
    onDamage.accept(key, problem);
    return GetResult.NotFound.INSTANCE;
  }

  private GetResult result(Row row, LongValueReader values) {
    if (row.isNewer()) {
      return new GetResult.NewerVersion(row.version());
    }
    try {
      return new GetResult.Value(value(row.key(), row.version(), values), row.version().commitTs());
    } catch (RecordException problem) {
      return skip(row.key(), problem);
    }
  }

  private byte[] value(Key key, Version put, LongValueReader values) {
    byte[] value = keysOnly ? NO_BYTES : put.record().shortValue();
    return value == null ? values.read(key, put.record().startTs()) : value;
  }

  /// Moves the cursor to the next key.
  private static boolean moveToNextKey(Cursor writes, Key key) {
    for (int steps = 0; steps < SEEK_BOUND; steps++) {
      if (!writes.valid()) {
        return false;
      }
      if (!StoredKeys.isVersionOf(writes.key(), key)) {
        return true;
      }
      if (!writes.next()) {
        return false;
      }
    }
    return writes.seek(Key.of(StoredKeys.version(key, 0)).next().bytes());
  }

  public void scanBackward(Sink sink) {
    try (var writes = TxnCursor.writes(snapshot, range);
        var locks = TxnCursor.locks(snapshot, range);
        var getter = new PointGetter(snapshot, memoryLocks, latestWrites, options, keysOnly)) {
      Key committed = writes.seekToLast() ? StoredKeys.key(writes.key()) : null;
      Key locked = options.checksLocks() && locks.seekToLast() ? Key.of(locks.key()) : null;
      Key inMemoryLock = memoryLocks.isEmpty() ? null : memoryLocks.lastKey();
      for (Key key = max(committed, max(locked, inMemoryLock)); key != null; ) {
        var result = getter.get(key);
        if (!(result instanceof GetResult.NotFound) && !sink.accept(key, result)) {
          return;
        }
        if (Objects.equals(key, committed)) {
          boolean more = writes.seekForPrevious(StoredKeys.version(key, Timestamps.MAX));
          committed = more ? StoredKeys.key(writes.key()) : null;
        }
        if (Objects.equals(key, locked)) {
          locked = locks.previous() ? Key.of(locks.key()) : null;
        }
        if (Objects.equals(key, inMemoryLock)) {
          inMemoryLock = memoryLocks.lowerKey(key);
        }
        key = max(committed, max(locked, inMemoryLock));
      }
    }
  }

  private static @Nullable Key max(@Nullable Key one, @Nullable Key other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return one.compareTo(other) > 0 ? one : other;
  }

  /// Merges engine and in-memory locks. For the same key the in-memory lock is newer and wins.
  private final class LockCursor implements AutoCloseable {
    private final NavigableMap<Key, Lock> pendingMemoryLocks;
    private final Cursor stored;
    private boolean more;
    private @Nullable Key storedKey;

    LockCursor(KeyRange chunk) {
      var from = memoryLocks.tailMap(chunk.start(), true);
      this.pendingMemoryLocks =
          new TreeMap<>(chunk.end().isEmpty() ? from : from.headMap(chunk.end(), false));
      this.stored = TxnCursor.locks(snapshot, chunk);
      this.more = options.checksLocks() && stored.seekToFirst();
      this.storedKey = more ? Key.of(stored.key()) : null;
    }

    /// The next locked key, or null.
    @Nullable Key key() {
      if (pendingMemoryLocks.isEmpty() || !options.checksLocks()) {
        return storedKey;
      }
      var first = pendingMemoryLocks.firstKey();
      return storedKey == null || first.compareTo(storedKey) < 0 ? first : storedKey;
    }

    /// Returns the next lock and advances.
    Lock next() {
      Key key = key();
      Map.Entry<Key, Lock> first =
          pendingMemoryLocks.isEmpty() || !Objects.equals(pendingMemoryLocks.firstKey(), key)
              ? null
              : pendingMemoryLocks.pollFirstEntry();
      Lock lock = first == null ? null : first.getValue();
      if (storedKey != null && Objects.equals(storedKey, key)) {
        try {
          lock = lock == null ? Lock.decode(storedKey, stored.value()) : lock;
        } finally {
          more = stored.next();
          storedKey = more ? Key.of(stored.key()) : null;
        }
      }
      if (lock == null) {
        throw new IllegalStateException("lock cursor is exhausted");
      }
      return lock;
    }

    @Override
    public void close() {
      stored.close();
    }
  }
}
