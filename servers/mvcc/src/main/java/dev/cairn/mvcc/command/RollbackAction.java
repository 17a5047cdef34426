package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.Lock;
import java.util.Collection;
import kvproto.kvrpcpb.KeyError;

/// Rolls back a transaction key by key, whether or not it holds a lock there. A lock of a committed
/// transaction is committed instead.
///
/// @param together the keys that the command rolls back, all or none
record RollbackAction(MvccTxn txn, long startTs, TxnDecisions decisions, Collection<Key> together) {
  sealed interface Outcome {
    /// Rolled back, now or earlier.
    record Done() implements Outcome {}

    /// The key was already committed.
    record Committed(long commitTs) implements Outcome {}

    /// The transaction was committed, and now the key is too.
    record LockCommitted(long commitTs) implements Outcome {}

    /// Nothing has changed. Usually the lock is alive, or its transaction's outcome is not known.
    record Refused(KeyError error) implements Outcome {}
  }

  /// Rolls back one key.
  ///
  /// @param currentTs roll back only if the lock has expired by this ts; 0 for unconditionally
  /// @param isProtected whether to protect the rollback record if there is no lock
  Outcome rollBack(Key key, long currentTs, boolean isProtected) {
    var lock = txn.lock(key, startTs);
    var writer = new RollbackWriter(txn, startTs);
    if (lock != null && lock.startTs() == startTs) {
      return currentTs != 0 && !lock.hasExpiredBy(currentTs)
          ? new Outcome.Refused(KeyErrors.locked(key, lock))
          : endLock(key, lock, !isProtected);
    }
    return switch (TxnCommitRecord.find(txn.reader(), key, startTs)) {
      case TxnCommitRecord.Committed(var version) -> new Outcome.Committed(version.commitTs());
      case TxnCommitRecord.RolledBack() -> new Outcome.Done();
      case TxnCommitRecord.NotFound(var overlap) -> {
        writer.rollBackMissingLock(key, lock, isProtected, overlap);
        yield new Outcome.Done();
      }
    };
  }

  /// Ends the transaction's own `lock`.
  ///
  /// @param collapse see [RollbackWriter#rollBackLock]
  Outcome endLock(Key key, Lock lock, boolean collapse) {
    var known = decisions.commitTs(key, lock, together);
    if (known.isEmpty()) {
      return new Outcome.Refused(KeyErrors.locked(key, lock));
    }
    long commitTs = known.getAsLong();
    if (commitTs == 0) {
      new RollbackWriter(txn, startTs).rollBackLock(key, lock, collapse);
      return new Outcome.Done();
    }
    var error = new CommitAction(txn, startTs, commitTs).commit(key);
    return error == null ? new Outcome.LockCommitted(commitTs) : new Outcome.Refused(error);
  }
}
