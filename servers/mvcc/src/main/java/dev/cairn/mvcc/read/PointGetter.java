package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.record.Lock;
import java.util.NavigableMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads single keys at a timestamp. Not thread-safe; must be closed.
///
/// One key needs no snapshot: the lock is checked before the versions, and anything committed in
/// between has a commit ts above the read ts. Several keys need a snapshot for a consistent view,
/// unless they are read with snapshot isolation at a concrete timestamp.
public final class PointGetter implements AutoCloseable {
  private static final byte[] NO_BYTES = {};

  private final MvccReader reader;
  private final LatestWriteCache latestWrites;
  private final Function<Key, @Nullable Lock> memoryLocks;
  private final Predicate<Key> mayBeInEngine;
  private final MvccReadOptions options;
  private final boolean keysOnly;
  private final boolean hasSnapshot;

  /// Reads without a snapshot. Updates max_ts first.
  public PointGetter(
      Reads reads,
      ConcurrencyManager concurrencyManager,
      LatestWriteCache latestWrites,
      MvccReadOptions options) {
    concurrencyManager.updateMaxTs(options.timestamp());
    this.reader = new MvccReader(reads);
    this.latestWrites = latestWrites;
    this.memoryLocks = concurrencyManager::getLock;
    this.mayBeInEngine = concurrencyManager.lockedKeyFilter()::mayBeLocked;
    this.options = options;
    this.keysOnly = false;
    this.hasSnapshot = false;
  }

  /// For any number of keys. `memoryLocks` comes from [ConcurrencyManager#prepareSnapshotRead],
  /// called before `snapshot` was taken. With `keysOnly` all values are empty.
  public PointGetter(
      Snapshot snapshot,
      NavigableMap<Key, Lock> memoryLocks,
      LatestWriteCache latestWrites,
      MvccReadOptions options,
      boolean keysOnly) {
    this.reader = new MvccReader(snapshot);
    this.latestWrites = latestWrites;
    this.memoryLocks = memoryLocks::get;
    // The snapshot may hold a lock that has since been removed.
    this.mayBeInEngine = _ -> true;
    this.options = options;
    this.keysOnly = keysOnly;
    this.hasSnapshot = true;
  }

  public GetResult get(Key key) {
    if (!hasSnapshot) {
      reader.resetCursor();
    }
    if (options.checksLocks()) {
      var memoryLock = memoryLocks.apply(key);
      var lockResult = memoryLock == null ? null : checkLock(key, memoryLock);
      if (lockResult == null && mayBeInEngine.test(key)) {
        var stored = reader.loadLock(key);
        lockResult = stored == null ? null : checkLock(key, stored);
      }
      if (lockResult != null) {
        return lockResult;
      }
    }
    if (options.isolation() == MvccReadOptions.Isolation.READ_COMMITTED_CHECKED) {
      var latestWrites = reader.seekWrite(key, Timestamps.MAX);
      if (latestWrites != null
          && Timestamps.isAfter(latestWrites.commitTs(), options.timestamp())) {
        return new GetResult.NewerVersion(latestWrites);
      }
    }
    var version = getViaCache(key);
    if (version == null) {
      version = reader.getPutOrDelete(key, options.timestamp());
    }
    return version != null && version.isPut()
        ? new GetResult.Value(
            keysOnly ? NO_BYTES : reader.value(key, version.record()), version.commitTs())
        : GetResult.NotFound.INSTANCE;
  }

  /// The visible version, if the cache locates it as the key's latest record; otherwise null.
  private @Nullable Version getViaCache(Key key) {
    long cachedTs = latestWrites.latestWriteTs(key);
    if (cachedTs == 0 || Timestamps.isAfter(cachedTs, options.timestamp())) {
      return null;
    }
    var version = reader.getWriteAt(key, cachedTs);
    return version != null && version.isChangeAt(options.timestamp()) ? version : null;
  }

  /// The result that a lock determines, or null if the read ignores it.
  @Nullable GetResult checkLock(Key key, Lock lock) {
    return switch (options.checkLock(key, lock)) {
      case BYPASS -> null;
      case BLOCKED ->
          options.isolation() == MvccReadOptions.Isolation.READ_COMMITTED_CHECKED
              ? new GetResult.NewerVersion(Version.pending(lock))
              : new GetResult.Locked(lock);
      case READ_THROUGH ->
          lock.kind() == Lock.Kind.PUT
              ? new GetResult.Value(keysOnly ? NO_BYTES : reader.value(key, lock), 0)
              : GetResult.NotFound.INSTANCE;
    };
  }

  @Override
  public void close() {
    reader.close();
  }
}
