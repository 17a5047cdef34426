package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Removes a transaction's locks and writes its rollback records, which make late requests of that
/// transaction fail.
record RollbackWriter(MvccTxn txn, long startTs) {
  /// Rolls back the transaction's own `lock`.
  ///
  /// @param collapse whether to delete the previous rollback record if it is unprotected
  void rollBackLock(Key key, Lock lock, boolean collapse) {
    var status = TxnCommitRecord.find(txn.reader(), key, startTs);
    if (status instanceof TxnCommitRecord.NotFound(var overlap)) {
      if (lock.hasLongValue()) {
        txn.removeValue(key, startTs);
      }
      // Protect the record on the primary, which decides the transaction, and for a pipelined
      // transaction, whose later flushes check it.
      boolean isPrimary = StoredKeys.of(lock.primary().bytes()).equals(key);
      writeRollbackRecord(key, isPrimary || lock.generation() != 0, overlap);
      if (collapse) {
        collapsePreviousRollback(key);
      }
    }
    txn.removeLock(key, startTs);
  }

  /// Rolls back a key that the transaction has not locked, so that a late prewrite fails.
  ///
  /// @param otherLock another transaction's lock on the key, or null
  void rollBackMissingLock(
      Key key,
      @Nullable Lock otherLock,
      boolean isProtected,
      TxnCommitRecord.@Nullable OverlappedWrite overlap) {
    if (!isProtected) {
      collapsePreviousRollback(key);
    } else if (otherLock != null && overlap == null) {
      markRollbackOnLock(key, otherLock);
    }
    writeRollbackRecord(key, isProtected, overlap);
  }

  /// The other transaction may commit at this start ts and overwrite the rollback record, so its
  /// lock records the rollback too.
  private void markRollbackOnLock(Key key, Lock otherLock) {
    if (otherLock.isAsyncCommit() && !Timestamps.isBefore(startTs, otherLock.minCommitTs())) {
      var rollbacks = new ArrayList<>(otherLock.rollbacks());
      rollbacks.add(startTs);
      txn.putLock(key, otherLock.toBuilder().rollbacks(rollbacks).build());
    }
  }

  private void writeRollbackRecord(
      Key key, boolean isProtected, TxnCommitRecord.@Nullable OverlappedWrite overlap) {
    if (overlap == null) {
      txn.putWrite(key, startTs, WriteRecord.rollback(startTs, isProtected));
    } else if (isProtected) {
      var record = overlap.version().record().withOverlappedRollback(overlap.gcFence());
      txn.putWrite(key, startTs, record);
    }
  }

  /// Of consecutive unprotected rollbacks only the newest is needed: a late request of an older
  /// transaction conflicts with it and fails anyway.
  private void collapsePreviousRollback(Key key) {
    var previous = txn.reader().seekWrite(key, startTs);
    if (previous != null
        && previous.record().kind() == WriteRecord.Kind.ROLLBACK
        && !previous.record().isProtected()) {
      txn.removeWrite(key, previous.commitTs());
    }
  }
}
