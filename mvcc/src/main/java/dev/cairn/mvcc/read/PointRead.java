package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.Timestamps;
import java.util.NavigableMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads single keys at a timestamp. Not thread-safe; must be closed.
///
/// One key needs no snapshot: the lock is checked before the versions, and anything committed in
/// between has a commit ts above the read ts. Several keys need a snapshot for a consistent view.
public final class PointRead implements AutoCloseable {
  private static final byte[] NO_BYTES = {};

  private final Versions versions;
  private final NewestRecords newest;
  private final Function<Key, @Nullable Lock> inMemory;
  private final Predicate<Key> mayBeInEngine;
  private final ReadAt at;
  private final boolean keysOnly;
  private final boolean isFrozen;

  /// For one key, without a snapshot. Updates max_ts first.
  public PointRead(Reads reads, MemoryLocks memory, NewestRecords newest, ReadAt at) {
    memory.raise(at.timestamp());
    this.versions = new Versions(reads);
    this.newest = newest;
    this.inMemory = memory::at;
    this.mayBeInEngine = memory.inEngine()::mayBe;
    this.at = at;
    this.keysOnly = false;
    this.isFrozen = false;
  }

  /// For any number of keys. `memoryLocks` comes from [MemoryLocks#before], called before
  /// `snapshot` was taken. With `keysOnly` all values are empty.
  public PointRead(
      Snapshot snapshot,
      NavigableMap<Key, Lock> inMemory,
      NewestRecords newest,
      ReadAt at,
      boolean keysOnly) {
    this.versions = new Versions(snapshot);
    this.newest = newest;
    this.inMemory = inMemory::get;
    // The snapshot may hold a lock that has since been removed.
    this.mayBeInEngine = _ -> true;
    this.at = at;
    this.keysOnly = keysOnly;
    this.isFrozen = true;
  }

  public Found get(Key key) {
    if (!isFrozen) {
      versions.lookAnew();
    }
    if (at.mindsLocks()) {
      var held = inMemory.apply(key);
      var locked = held == null ? null : locked(key, held);
      if (locked == null && mayBeInEngine.test(key)) {
        var stored = versions.lock(key);
        locked = stored == null ? null : locked(key, stored);
      }
      if (locked != null) {
        return locked;
      }
    }
    if (at.isolation() == ReadAt.Isolation.READ_COMMITTED_CHECKED) {
      var newest = versions.newest(key, Timestamps.MAX);
      if (newest != null && Timestamps.isAfter(newest.commitTs(), at.timestamp())) {
        return new Found.Newer(newest);
      }
    }
    var version = newestChange(key);
    if (version == null) {
      version = versions.change(key, at.timestamp());
    }
    return version != null && version.isPut()
        ? new Found.Value(
            keysOnly ? NO_BYTES : versions.value(key, version.record()), version.commitTs())
        : Found.Nothing.INSTANCE;
  }

  /// The visible version, if the cache locates it as the key's latest record; otherwise null.
  private @Nullable Version newestChange(Key key) {
    long place = newest.newest(key);
    if (place == 0 || Timestamps.isAfter(place, at.timestamp())) {
      return null;
    }
    var version = versions.at(key, place);
    return version != null
            && version.record().kind().isChange()
            && version.record().holdsAt(at.timestamp())
        ? version
        : null;
  }

  /// The result that a lock determines, or null if the read ignores it.
  @Nullable Found locked(Key key, Lock lock) {
    return switch (at.past(key, lock)) {
      case FREE -> null;
      case BLOCKED ->
          at.isolation() == ReadAt.Isolation.READ_COMMITTED_CHECKED
              ? new Found.Newer(Version.toCome(lock))
              : new Found.Locked(lock);
      case DONE ->
          lock.kind() == Lock.Kind.PUT
              ? new Found.Value(keysOnly ? NO_BYTES : versions.value(key, lock), 0)
              : Found.Nothing.INSTANCE;
    };
  }

  @Override
  public void close() {
    versions.close();
  }
}
