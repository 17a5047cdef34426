package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.read.Versions;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.Timestamps;
import org.jspecify.annotations.Nullable;

/// A transaction's status on a key, according to the key's write records.
sealed interface Fate {
  record Committed(Version version) implements Fate {}

  record RolledBack() implements Fate {}

  /// No record of the transaction exists.
  ///
  /// @param atStart another transaction's commit at this start ts, where the rollback record would
  ///   go; or null
  record Unknown(@Nullable Overlap atStart) implements Fate {}

  /// An overlapped write: a commit that occupies the position of a rollback record.
  ///
  /// @param fence the commit ts of the key's next newer put or delete, or 0
  record Overlap(Version version, long fence) {}

  /// Whether the transaction had already finished on this key when it acquired `lock`. A late
  /// request can force-lock despite a conflict, which may be the transaction's own commit.
  static boolean precedes(Lock lock, Versions versions, Key key) {
    return lock.isPessimistic()
        && lock.lockedWithConflict()
        && !(of(versions, key, lock.startTs()) instanceof Unknown);
  }

  /// Finds the status. Commit order differs from start order, so this scans every version since
  /// `startTs`.
  static Fate of(Versions versions, Key key, long startTs) {
    long fence = 0;
    var version = versions.newest(key, Timestamps.MAX);
    while (version != null && !Timestamps.isBefore(version.commitTs(), startTs)) {
      if (version.record().startTs() == startTs) {
        return version.record().kind() == CommitRecord.Kind.ROLLBACK
            ? new RolledBack()
            : new Committed(version);
      }
      if (version.commitTs() == startTs) {
        return version.record().overlapsRollback()
            ? new RolledBack()
            : new Unknown(new Overlap(version, fence));
      }
      if (version.record().kind().isChange()) {
        fence = version.commitTs();
      }
      version = versions.older(key);
    }
    return new Unknown(null);
  }
}
