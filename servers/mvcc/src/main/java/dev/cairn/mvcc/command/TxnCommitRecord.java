package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.WriteRecord;
import org.jspecify.annotations.Nullable;

/// A transaction's status on a key, according to the key's write records.
sealed interface TxnCommitRecord {
  record Committed(Version version) implements TxnCommitRecord {}

  record RolledBack() implements TxnCommitRecord {}

  /// No record of the transaction exists.
  ///
  /// @param overlappedWrite another transaction's commit at this start ts, where the rollback
  ///   record would go; or null
  record NotFound(@Nullable OverlappedWrite overlappedWrite) implements TxnCommitRecord {}

  /// An overlapped write: a commit that occupies the position of a rollback record.
  ///
  /// @param gcFence the commit ts of the key's next newer put or delete, or 0
  record OverlappedWrite(Version version, long gcFence) {}

  /// Whether the transaction had already finished on this key when it acquired `lock`. A late
  /// request can force-lock despite a conflict, which may be the transaction's own commit.
  static boolean finishedBeforeLock(Lock lock, MvccReader reader, Key key) {
    return lock.isPessimistic()
        && lock.lockedWithConflict()
        && !(find(reader, key, lock.startTs()) instanceof NotFound);
  }

  /// Finds the status. Commit order differs from start order, so this scans every version since
  /// `startTs`.
  static TxnCommitRecord find(MvccReader reader, Key key, long startTs) {
    long gcFence = 0;
    var version = reader.seekWrite(key, Timestamps.MAX);
    while (version != null && !Timestamps.isBefore(version.commitTs(), startTs)) {
      if (version.record().startTs() == startTs) {
        return version.record().kind() == WriteRecord.Kind.ROLLBACK
            ? new RolledBack()
            : new Committed(version);
      }
      if (version.commitTs() == startTs) {
        return version.record().hasOverlappedRollback()
            ? new RolledBack()
            : new NotFound(new OverlappedWrite(version, gcFence));
      }
      if (version.record().kind().isChange()) {
        gcFence = version.commitTs();
      }
      version = reader.nextOlderWrite(key);
    }
    return new NotFound(null);
  }
}
