package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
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
    this.primary = Wire.stored(request.getPrimaryKey());
    this.startTs = request.getLockTs();
  }

  @Override
  public List<Key> keys() {
    return List.of(primary);
  }

  @Override
  public long maxTs() {
    return Timestamps.laterMoment(startTs, request.getCallerStartTs());
  }

  @Override
  public CheckTxnStatusResponse run(Workspace work) {
    work.memory().raise(startTs);
    work.memory().raise(request.getCallerStartTs());
    var lock = work.lock(primary);
    return lock != null && lock.startTs() == startTs ? underWay(work, lock) : decided(work, lock);
  }

  private CheckTxnStatusResponse underWay(Workspace work, Lock lock) {
    boolean decides = StoredKeys.of(lock.primary().bytes()).equals(primary);
    if (isLeftOver(work, lock, decides)) {
      work.removeLock(primary);
      return decided(work, null);
    }
    if (request.getVerifyIsPrimary() && !decides) {
      return refused(KeyErrors.primaryMismatch(primary, lock));
    }
    if (lock.isAsyncCommit() && !request.getForceSyncCommit()) {
      return alive(lock, Action.NoAction);
    }
    if (lock.hasExpiredBy(request.getCurrentTs())) {
      return expired(work, lock);
    }
    long reader = request.getCallerStartTs();
    if (!Timestamps.isMoment(reader)) {
      // The caller reads the latest committed version, and this lock is not committed.
      return alive(lock, Action.MinCommitTSPushed);
    }
    var pushed = lock;
    // A lock without min_commit_ts is from an old client, which cannot handle a pushed one.
    if (lock.minCommitTs() != 0 && !Timestamps.isBefore(reader, lock.minCommitTs())) {
      // current_ts may be ahead of PD, and a pessimistic lock's min_commit_ts can become a
      // commit_ts.
      long bound = Timestamps.later(reader + 1, lock.isPessimistic() ? 0 : request.getCurrentTs());
      pushed = lock.toBuilder().minCommitTs(bound).build();
      work.putLock(primary, pushed);
    }
    boolean passes = reader != 0 && Timestamps.isAfter(pushed.minCommitTs(), reader);
    return alive(pushed, passes ? Action.MinCommitTSPushed : Action.NoAction);
  }

  /// Detects two kinds of stale pessimistic lock: one on a former primary key, after the client
  /// began to prewrite with another primary; and one force-locked late despite a conflict, which
  /// may have been the transaction's own commit.
  private boolean isLeftOver(Workspace work, Lock lock, boolean decides) {
    if (!lock.isPessimistic()) {
      return false;
    }
    if (request.getVerifyIsPrimary() && !decides) {
      return !request.getResolvingPessimisticLock();
    }
    return Fate.precedes(lock, work.versions(), primary);
  }

  private CheckTxnStatusResponse expired(Workspace work, Lock lock) {
    if (request.getResolvingPessimisticLock() && lock.isPessimistic()) {
      work.removeLock(primary);
      return action(Action.TTLExpirePessimisticRollback);
    }
    new Undoing(work, startTs).undo(primary, lock, true);
    return action(Action.TTLExpireRollback);
  }

  private CheckTxnStatusResponse decided(Workspace work, @Nullable Lock other) {
    return switch (Fate.of(work.versions(), primary, startTs)) {
      case Fate.Committed(var version) ->
          CheckTxnStatusResponse.newBuilder().setCommitVersion(version.commitTs()).build();
      case Fate.RolledBack() -> action(Action.NoAction);
      case Fate.Unknown(var overlap) -> {
        if (!request.getRollbackIfNotExist()) {
          work.changeNothing();
          yield refused(KeyErrors.txnNotFound(primary, startTs));
        }
        if (request.getResolvingPessimisticLock()) {
          yield action(Action.LockNotExistDoNothing);
        }
        new Undoing(work, startTs).forbid(primary, other, true, overlap);
        yield action(Action.LockNotExistRollback);
      }
    };
  }

  private CheckTxnStatusResponse alive(Lock lock, Action action) {
    var answer =
        CheckTxnStatusResponse.newBuilder()
            .setLockTtl(lock.ttlMillis())
            .setAction(action)
            .setLockInfo(Wire.lockInfo(primary, lock));
    return answer.build();
  }

  private static CheckTxnStatusResponse action(Action action) {
    return CheckTxnStatusResponse.newBuilder().setAction(action).build();
  }

  @Override
  public CheckTxnStatusResponse refused(KeyError error) {
    return CheckTxnStatusResponse.newBuilder().setError(error).build();
  }
}
