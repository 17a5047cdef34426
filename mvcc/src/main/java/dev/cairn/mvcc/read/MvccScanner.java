package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Scans a range of one snapshot, forward or backward. Not thread-safe.
///
/// A forward scan makes one pass over the write records and merges in the locks. A backward scan
/// meets a key's newest version last, so it does a point get per key.
public final class MvccScanner {
  private static final byte[] NO_BYTES = {};

  /// The number of one key's records to step over before seeking to the next key.
  private static final int SEEK_BOUND = 8;

  private final Snapshot snapshot;
  private final KeyRange range;
  private final NavigableMap<Key, Lock> memoryLocks;
  private final LatestWriteCache latestWrites;
  private final MvccReadOptions options;
  private final boolean keysOnly;

  /// Receives results in order, except [GetResult.NotFound].
  public interface Sink {
    /// Returns false to stop the scan.
    boolean accept(Key key, GetResult result);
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

  public void scanForward(Sink sink) {
    try (var writes = TxnCursor.writes(snapshot, range);
        var locks = new LockCursor(new TreeMap<>(memoryLocks));
        var getter = new PointGetter(snapshot, memoryLocks, latestWrites, options, keysOnly)) {
      boolean more = writes.seekToFirst();
      while (more || locks.key() != null) {
        var committed = more ? StoredKeys.key(writes.key()) : null;
        var locked = locks.key();
        boolean isLocked =
            locked != null && (committed == null || locked.compareTo(committed) <= 0);
        Key key = isLocked ? locked : committed;
        if (key == null) {
          return;
        }
        GetResult result = isLocked ? getter.checkLock(key, locks.next()) : null;
        boolean isCommitted = Objects.equals(key, committed);
        if (result == null) {
          result = isCommitted ? readKey(writes, key) : GetResult.NotFound.INSTANCE;
        }
        if (!(result instanceof GetResult.NotFound) && !sink.accept(key, result)) {
          return;
        }
        more = isCommitted ? moveToNextKey(writes, key) : more;
      }
    }
  }

  /// Reads the key; the cursor must be on its newest record.
  private GetResult readKey(Cursor writes, Key key) {
    var version = MvccReader.currentVersion(writes, key);
    if (version != null
        && options.isolation() == MvccReadOptions.Isolation.READ_COMMITTED_CHECKED
        && Timestamps.isAfter(version.commitTs(), options.timestamp())) {
      return new GetResult.NewerVersion(version);
    }
    var change =
        version == null
            ? null
            : MvccReader.getPutOrDelete(writes, version, key, options.timestamp());
    return change != null && change.isPut()
        ? new GetResult.Value(keysOnly ? NO_BYTES : value(key, change), change.commitTs())
        : GetResult.NotFound.INSTANCE;
  }

  private byte[] value(Key key, Version version) {
    byte[] value = version.record().shortValue();
    return value != null ? value : MvccReader.loadValue(snapshot, key, version.record().startTs());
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

    LockCursor(NavigableMap<Key, Lock> pendingMemoryLocks) {
      this.pendingMemoryLocks = pendingMemoryLocks;
      this.stored = TxnCursor.locks(snapshot, range);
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
        lock = lock == null ? Lock.decode(storedKey, stored.value()) : lock;
        more = stored.next();
        storedKey = more ? Key.of(stored.key()) : null;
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
