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
/// | an async commit lock | alive; once it has expired, the secondaries decide (see [TxnDecisions]) |
/// | a stale pessimistic lock | treated as no lock |
/// | a lock with another primary | primary mismatch error with `verify_is_primary`; otherwise that primary key decides |
/// | a commit or rollback record | committed or rolled back |
/// | nothing | rolled back if `rollback_if_not_exist` is set, otherwise an error |
///
/// Expiry uses PD timestamps, never the local clock.
public final class CheckTxnStatus implements Command<CheckTxnStatusResponse> {
  /// How long a caller with `verify_is_primary` is left to check the secondary keys itself. Most
  /// can, but client-rust cannot.
  private static final long CALLERS_TURN = Timestamps.ofMillis(1_000);

  private final CheckTxnStatusRequest request;
  private final TxnDecisions decisions;
  private final Key primary;
  private final long startTs;

  public CheckTxnStatus(CheckTxnStatusRequest request, TxnDecisions decisions) {
    this.decisions = decisions;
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
    boolean isAsync = lock.isAsyncCommit() && !request.getForceSyncCommit();
    if (lock.hasExpiredBy(request.getCurrentTs()) && !(isAsync && isLeftToCaller(lock))) {
      return endExpired(txn, lock);
    }
    if (isAsync || !(isPrimary || lock.isPessimistic())) {
      // The transaction may have committed, so no reader can pass this lock.
      return aliveResponse(lock, Action.NoAction);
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

  private boolean isLeftToCaller(Lock lock) {
    long now = request.getCurrentTs();
    boolean isLongExpired =
        Timestamps.isConcrete(now) && now > CALLERS_TURN && lock.hasExpiredBy(now - CALLERS_TURN);
    return decisions.trust() == TxnDecisions.Trust.VERIFIED
        || (request.getVerifyIsPrimary() && !isLongExpired);
  }

  private CheckTxnStatusResponse endExpired(MvccTxn txn, Lock lock) {
    if (request.getResolvingPessimisticLock() && lock.isPessimistic()) {
      txn.removeLock(primary, startTs);
      return actionResponse(Action.TTLExpirePessimisticRollback);
    }
    return switch (new RollbackAction(txn, startTs, decisions, keys())
        .endLock(primary, lock, true)) {
      case RollbackAction.Outcome.Done() -> actionResponse(Action.TTLExpireRollback);
      case RollbackAction.Outcome.Committed(long commitTs) -> committedResponse(commitTs);
      case RollbackAction.Outcome.LockCommitted(long commitTs) -> committedResponse(commitTs);
      case RollbackAction.Outcome.Refused(var error) ->
          error.hasLocked() ? aliveResponse(lock, Action.NoAction) : errorResponse(error);
    };
  }

  private CheckTxnStatusResponse checkMissingLock(MvccTxn txn, @Nullable Lock otherLock) {
    return switch (TxnCommitRecord.find(txn.reader(), primary, startTs)) {
      case TxnCommitRecord.Committed(var version) -> committedResponse(version.commitTs());
      case TxnCommitRecord.RolledBack() ->
          actionResponse(
              decisions.isRolledBack(startTs) ? Action.TTLExpireRollback : Action.NoAction);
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
    // To older clients a TTL of 0 means that the transaction is rolled back.
    var response =
        CheckTxnStatusResponse.newBuilder()
            .setLockTtl(
                lock.ttlMillis() == 0 && !request.getVerifyIsPrimary() ? 1 : lock.ttlMillis())
            .setAction(action)
            .setLockInfo(TxnProtoConverter.lockInfo(primary, lock));
    return response.build();
  }

  private static CheckTxnStatusResponse committedResponse(long commitTs) {
    return CheckTxnStatusResponse.newBuilder().setCommitVersion(commitTs).build();
  }

  private static CheckTxnStatusResponse actionResponse(Action action) {
    return CheckTxnStatusResponse.newBuilder().setAction(action).build();
  }

  @Override
  public CheckTxnStatusResponse errorResponse(KeyError error) {
    return CheckTxnStatusResponse.newBuilder().setError(error).build();
  }
}
