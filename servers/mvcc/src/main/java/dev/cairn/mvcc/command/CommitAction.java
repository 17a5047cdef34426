package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.WriteRecord;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Commits a transaction key by key, turning its locks into write records.
record CommitAction(MvccTxn txn, long startTs, long commitTs) {
  /// Returns null if the key is now or was already committed, otherwise the error.
  @Nullable KeyError commit(Key key) {
    if (!Timestamps.isAfter(commitTs, startTs)) {
      return KeyErrors.abort(
          "invalid commit_ts %s: must be greater than start_ts %s"
              .formatted(Long.toUnsignedString(commitTs), Long.toUnsignedString(startTs)));
    }
    var lock = txn.lock(key, startTs);
    if (lock == null || lock.startTs() != startTs) {
      if (TxnCommitRecord.find(txn.reader(), key, startTs) instanceof TxnCommitRecord.Committed) {
        return null;
      }
      // Below the safe point a missing write record does not prove a rollback.
      var safePointError = txn.checkSafePoint(key, startTs);
      return safePointError == null
          ? KeyErrors.lockNotFound(key, startTs, commitTs)
          : safePointError;
    }
    if (Timestamps.isBefore(commitTs, lock.minCommitTs())) {
      return KeyErrors.commitTsExpired(key, lock, commitTs);
    }
    // A pessimistic lock here is left from a duplicate request or a lost pessimistic rollback. The
    // transaction wrote nothing to this key.
    if (!lock.isPessimistic()) {
      txn.putWrite(key, commitTs, toWriteRecord(lock, commitTs));
    }
    txn.removeLock(key, startTs);
    return null;
  }

  /// The write record for `lock` committed at `commitTs`.
  static WriteRecord toWriteRecord(Lock lock, long commitTs) {
    var kind =
        switch (lock.kind()) {
          case PUT -> WriteRecord.Kind.PUT;
          case DELETE -> WriteRecord.Kind.DELETE;
          case LOCK -> WriteRecord.Kind.LOCK;
          case PESSIMISTIC, SHARED ->
              throw new IllegalArgumentException("a " + lock.kind() + " lock cannot be committed");
        };
    var record =
        WriteRecord.of(kind, lock.startTs(), lock.shortValue())
            .withLastChange(lock.lastChange())
            .withSource(lock.source());
    return lock.rollbacks().contains(commitTs) ? record.withOverlappedRollback(null) : record;
  }
}
