package dev.cairn.backup.full;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.MvccScanner;
import dev.cairn.mvcc.record.Lock;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads a [RegionSnapshot] as a transaction at the backup ts would, for both file formats.
final class SnapshotReader {
  private final RegionSnapshot snapshot;
  private final MvccReadOptions options;

  SnapshotReader(RegionSnapshot snapshot, BackupSpec spec) {
    this.snapshot = snapshot;
    var known = spec.knownLocks();
    this.options =
        new MvccReadOptions(
            spec.backupTs(),
            MvccReadOptions.Isolation.SNAPSHOT,
            known.invisible(),
            known.committed().keySet());
  }

  /// Null if the reads so far are valid.
  ///
  /// @param oldestTs GC must not have passed it; 0 if no transactional data is read
  @Nullable RangeOutcome validate(long oldestTs) {
    var removed = snapshot.view().confirm();
    if (removed != null) {
      return new RangeOutcome.Unavailable(snapshot.range(), removed);
    }
    var tooOld =
        oldestTs == 0 ? null : SafePointCheck.range(snapshot.view(), snapshot.range(), oldestTs);
    return tooOld == null ? null : new RangeOutcome.Failed(tooOld.getAbort());
  }

  /// The first `limit` locks that block the read and pass `filter`.
  Map<Key, Lock> blockingLocks(int limit, Predicate<Lock> filter) {
    var found = new TreeMap<Key, Lock>();
    LockScan.Sink sink =
        (key, lock) -> {
          if (found.size() < limit
              && options.checkLock(key, lock) == MvccReadOptions.LockEffect.BLOCKED
              && filter.test(lock)) {
            found.put(key, lock);
          }
          return found.size() < limit;
        };
    snapshot.memoryLocks().forEach(sink::accept);
    LockScan.run(snapshot.data(), snapshot.range(), sink);
    return found;
  }

  /// For forward scans only, which do not use the cache of latest writes.
  MvccScanner scanner() {
    var noCache = new LatestWriteCache(0, 0);
    return new MvccScanner(
        snapshot.data(), snapshot.range(), snapshot.memoryLocks(), noCache, options, false);
  }
}
