package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.Lock;

/// Rolls back a transaction key by key, whether or not it holds a lock there.
record RollbackAction(MvccTxn txn, long startTs) {
  sealed interface Outcome {
    /// Rolled back, now or earlier.
    record Done() implements Outcome {}

    /// Already committed.
    record Committed(Version version) implements Outcome {}

    /// The lock has not expired.
    record Alive(Lock lock) implements Outcome {}
  }

  /// Rolls back one key.
  ///
  /// @param currentTs roll back only if the lock has expired by this ts; 0 for unconditionally
  /// @param isProtected whether to protect the rollback record if there is no lock
  Outcome rollBack(Key key, long currentTs, boolean isProtected) {
    var lock = txn.lock(key, startTs);
    var writer = new RollbackWriter(txn, startTs);
    if (lock != null && lock.startTs() == startTs) {
      if (currentTs != 0 && !lock.hasExpiredBy(currentTs)) {
        return new Outcome.Alive(lock);
      }
      writer.rollBackLock(key, lock, !isProtected);
      return new Outcome.Done();
    }
    return switch (TxnCommitRecord.find(txn.reader(), key, startTs)) {
      case TxnCommitRecord.Committed(var version) -> new Outcome.Committed(version);
      case TxnCommitRecord.RolledBack() -> new Outcome.Done();
      case TxnCommitRecord.NotFound(var overlap) -> {
        writer.rollBackMissingLock(key, lock, isProtected, overlap);
        yield new Outcome.Done();
      }
    };
  }
}
