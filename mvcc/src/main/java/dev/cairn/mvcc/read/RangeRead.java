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
public final class RangeRead {
  private static final byte[] NO_BYTES = {};

  /// The number of one key's records to step over before seeking to the next key.
  private static final int WALKED_MAX = 8;

  private final Snapshot snapshot;
  private final KeyRange range;
  private final NavigableMap<Key, Lock> inMemory;
  private final NewestRecords newest;
  private final ReadAt at;
  private final boolean keysOnly;

  /// Receives results in order, except [Found.Nothing].
  public interface Sink {
    /// Returns false to stop the scan.
    boolean take(Key key, Found found);
  }

  /// `memoryLocks` comes from [MemoryLocks#before], called before `snapshot` was taken. With
  /// `keysOnly` all values are empty.
  public RangeRead(
      Snapshot snapshot,
      KeyRange range,
      NavigableMap<Key, Lock> inMemory,
      NewestRecords newest,
      ReadAt at,
      boolean keysOnly) {
    this.snapshot = snapshot;
    this.range = range;
    this.inMemory = inMemory;
    this.newest = newest;
    this.at = at;
    this.keysOnly = keysOnly;
  }

  public void up(Sink sink) {
    try (var commits = TxnCursor.commits(snapshot, range);
        var locks = new Locks(new TreeMap<>(inMemory));
        var point = new PointRead(snapshot, inMemory, newest, at, keysOnly)) {
      boolean more = commits.seekToFirst();
      while (more || locks.key() != null) {
        var committed = more ? StoredKeys.key(commits.key()) : null;
        var locked = locks.key();
        boolean isLocked =
            locked != null && (committed == null || locked.compareTo(committed) <= 0);
        Key key = isLocked ? locked : committed;
        if (key == null) {
          return;
        }
        Found found = isLocked ? point.locked(key, locks.next()) : null;
        boolean isCommitted = Objects.equals(key, committed);
        if (found == null) {
          found = isCommitted ? newest(commits, key) : Found.Nothing.INSTANCE;
        }
        if (!(found instanceof Found.Nothing) && !sink.take(key, found)) {
          return;
        }
        more = isCommitted ? leave(commits, key) : more;
      }
    }
  }

  /// Reads the key; the cursor must be on its newest record.
  private Found newest(Cursor commits, Key key) {
    var version = Versions.version(commits, key);
    if (version != null
        && at.isolation() == ReadAt.Isolation.READ_COMMITTED_CHECKED
        && Timestamps.isAfter(version.commitTs(), at.timestamp())) {
      return new Found.Newer(version);
    }
    var change = version == null ? null : Versions.change(commits, version, key, at.timestamp());
    return change != null && change.isPut()
        ? new Found.Value(keysOnly ? NO_BYTES : value(key, change), change.commitTs())
        : Found.Nothing.INSTANCE;
  }

  private byte[] value(Key key, Version version) {
    byte[] value = version.record().shortValue();
    return value != null ? value : Versions.longValue(snapshot, key, version.record().startTs());
  }

  /// Moves the cursor to the next key.
  private static boolean leave(Cursor commits, Key key) {
    for (int walked = 0; walked < WALKED_MAX; walked++) {
      if (!commits.valid()) {
        return false;
      }
      if (!StoredKeys.isVersionOf(commits.key(), key)) {
        return true;
      }
      if (!commits.next()) {
        return false;
      }
    }
    return commits.seek(Key.of(StoredKeys.version(key, 0)).next().bytes());
  }

  public void down(Sink sink) {
    try (var commits = TxnCursor.commits(snapshot, range);
        var locks = TxnCursor.locks(snapshot, range);
        var point = new PointRead(snapshot, inMemory, newest, at, keysOnly)) {
      Key committed = commits.seekToLast() ? StoredKeys.key(commits.key()) : null;
      Key locked = at.mindsLocks() && locks.seekToLast() ? Key.of(locks.key()) : null;
      Key held = inMemory.isEmpty() ? null : inMemory.lastKey();
      for (Key key = last(committed, last(locked, held)); key != null; ) {
        var found = point.get(key);
        if (!(found instanceof Found.Nothing) && !sink.take(key, found)) {
          return;
        }
        if (Objects.equals(key, committed)) {
          boolean more = commits.seekForPrevious(StoredKeys.version(key, Timestamps.MAX));
          committed = more ? StoredKeys.key(commits.key()) : null;
        }
        if (Objects.equals(key, locked)) {
          locked = locks.previous() ? Key.of(locks.key()) : null;
        }
        if (Objects.equals(key, held)) {
          held = inMemory.lowerKey(key);
        }
        key = last(committed, last(locked, held));
      }
    }
  }

  private static @Nullable Key last(@Nullable Key one, @Nullable Key other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return one.compareTo(other) > 0 ? one : other;
  }

  /// Merges engine and in-memory locks. For the same key the in-memory lock is newer and wins.
  private final class Locks implements AutoCloseable {
    private final NavigableMap<Key, Lock> held;
    private final Cursor stored;
    private boolean more;
    private @Nullable Key storedKey;

    Locks(NavigableMap<Key, Lock> held) {
      this.held = held;
      this.stored = TxnCursor.locks(snapshot, range);
      this.more = at.mindsLocks() && stored.seekToFirst();
      this.storedKey = more ? Key.of(stored.key()) : null;
    }

    /// The next locked key, or null.
    @Nullable Key key() {
      if (held.isEmpty() || !at.mindsLocks()) {
        return storedKey;
      }
      var first = held.firstKey();
      return storedKey == null || first.compareTo(storedKey) < 0 ? first : storedKey;
    }

    /// Returns the next lock and advances.
    Lock next() {
      Key key = key();
      Map.Entry<Key, Lock> first =
          held.isEmpty() || !Objects.equals(held.firstKey(), key) ? null : held.pollFirstEntry();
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
