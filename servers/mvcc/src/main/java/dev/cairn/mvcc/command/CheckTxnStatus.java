package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.List;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Checks a transaction's status on its primary key, for a client that met one of its locks.
///
/// | primary key has | result |
/// |---|---|
/// | a live lock | alive; a reader may bypass it if min_commit_ts can be pushed past its ts |
/// | an expired lock | rolled back; only unlocked if both it and the lock being resolved are pessimistic |
/// | an async commit lock | alive; the secondaries decide, unless `force_sync_commit` is set |
/// | a stale pessimistic lock | treated as no lock |
/// | a lock with another primary | primary mismatch error |
/// | a commit or rollback record | committed or rolled back |
/// | nothing | rolled back if `rollback_if_not_exist` is set, otherwise an error |
///
/// Expiry uses PD timestamps, never the local clock.
public final class CheckTxnStatus implements Command<CheckTxnStatusResponse> {
  private final CheckTxnStatusRequest request;
  private final Key primary;
  private final long startTs;

  public CheckTxnStatus(CheckTxnStatusRequest request) {
    this.request = request;
    this.primary = TxnProtoConverter.toStored(request.getPrimaryKey());
    this.startTs = request.getLockTs();
  }

  @Override
  public List<Key> keys() {
    return List.of(primary);
  }

  @Override
  public long maxTs() {
    return Timestamps.maxConcrete(startTs, request.getCallerStartTs());
  }

  @Override
  public CheckTxnStatusResponse run(MvccTxn txn) {
    txn.concurrencyManager().updateMaxTs(startTs);
    txn.concurrencyManager().updateMaxTs(request.getCallerStartTs());
    var lock = txn.lock(primary, startTs);
    return lock != null && lock.startTs() == startTs
        ? checkLock(txn, lock)
        : checkMissingLock(txn, lock);
  }

  private CheckTxnStatusResponse checkLock(MvccTxn txn, Lock lock) {
    boolean isPrimary = StoredKeys.of(lock.primary().bytes()).equals(primary);
    if (isStalePessimisticLock(txn, lock, isPrimary)) {
      txn.removeLock(primary, startTs);
      return checkMissingLock(txn, null);
    }
    if (request.getVerifyIsPrimary() && !isPrimary) {
      return errorResponse(KeyErrors.primaryMismatch(primary, lock));
    }
    if (lock.isAsyncCommit() && !request.getForceSyncCommit()) {
      return aliveResponse(lock, Action.NoAction);
    }
    if (lock.hasExpiredBy(request.getCurrentTs())) {
      return rollBackExpired(txn, lock);
    }
    long callerStartTs = request.getCallerStartTs();
    if (!Timestamps.isConcrete(callerStartTs)) {
      // The caller reads the latest committed version, and this lock is not committed.
      return aliveResponse(lock, Action.MinCommitTSPushed);
    }
    if (lock.isPessimistic() && !txn.concurrencyManager().isMaxTsConfirmed()) {
      // The caller's timestamp may be ahead of PD, which the next leader would not know.
      return aliveResponse(lock, Action.NoAction);
    }
    var pushed = lock;
    // A lock without min_commit_ts is from an old client, which cannot handle a pushed one.
    if (lock.minCommitTs() != 0 && !Timestamps.isBefore(callerStartTs, lock.minCommitTs())) {
      // current_ts may be ahead of PD, and a pessimistic lock's min_commit_ts can become a
      // commit_ts.
      long minCommitTs =
          Timestamps.max(callerStartTs + 1, lock.isPessimistic() ? 0 : request.getCurrentTs());
      pushed = lock.toBuilder().minCommitTs(minCommitTs).build();
      txn.putLock(primary, pushed);
    }
    boolean canBypass =
        callerStartTs != 0 && Timestamps.isAfter(pushed.minCommitTs(), callerStartTs);
    return aliveResponse(pushed, canBypass ? Action.MinCommitTSPushed : Action.NoAction);
  }

  /// Detects two kinds of stale pessimistic lock: one on a former primary key, after the client
  /// began to prewrite with another primary; and one force-locked late despite a conflict, which
  /// may have been the transaction's own commit.
  private boolean isStalePessimisticLock(MvccTxn txn, Lock lock, boolean isPrimary) {
    if (!lock.isPessimistic()) {
      return false;
    }
    if (request.getVerifyIsPrimary() && !isPrimary) {
      return !request.getResolvingPessimisticLock();
    }
    return TxnCommitRecord.finishedBeforeLock(lock, txn.reader(), primary);
  }

  private CheckTxnStatusResponse rollBackExpired(MvccTxn txn, Lock lock) {
    if (request.getResolvingPessimisticLock() && lock.isPessimistic()) {
      txn.removeLock(primary, startTs);
      return actionResponse(Action.TTLExpirePessimisticRollback);
    }
    new RollbackWriter(txn, startTs).rollBackLock(primary, lock, true);
    return actionResponse(Action.TTLExpireRollback);
  }

  private CheckTxnStatusResponse checkMissingLock(MvccTxn txn, @Nullable Lock otherLock) {
    return switch (TxnCommitRecord.find(txn.reader(), primary, startTs)) {
      case TxnCommitRecord.Committed(var version) ->
          CheckTxnStatusResponse.newBuilder().setCommitVersion(version.commitTs()).build();
      case TxnCommitRecord.RolledBack() -> actionResponse(Action.NoAction);
      case TxnCommitRecord.NotFound(var overlap) -> {
        if (!request.getRollbackIfNotExist()) {
          txn.discardChanges();
          yield errorResponse(KeyErrors.txnNotFound(primary, startTs));
        }
        if (request.getResolvingPessimisticLock()) {
          yield actionResponse(Action.LockNotExistDoNothing);
        }
        new RollbackWriter(txn, startTs).rollBackMissingLock(primary, otherLock, true, overlap);
        yield actionResponse(Action.LockNotExistRollback);
      }
    };
  }

  private CheckTxnStatusResponse aliveResponse(Lock lock, Action action) {
    var response =
        CheckTxnStatusResponse.newBuilder()
            .setLockTtl(lock.ttlMillis())
            .setAction(action)
            .setLockInfo(TxnProtoConverter.lockInfo(primary, lock));
    return response.build();
  }

  private static CheckTxnStatusResponse actionResponse(Action action) {
    return CheckTxnStatusResponse.newBuilder().setAction(action).build();
  }

  @Override
  public CheckTxnStatusResponse errorResponse(KeyError error) {
    return CheckTxnStatusResponse.newBuilder().setError(error).build();
  }
}
