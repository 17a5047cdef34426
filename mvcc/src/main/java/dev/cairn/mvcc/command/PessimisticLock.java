package dev.cairn.mvcc.command;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.flow.LockWaits;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.Timestamps;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import kvproto.kvrpcpb.Assertion;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PessimisticLockKeyResult;
import kvproto.kvrpcpb.PessimisticLockKeyResultType;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticLockWakeUpMode;
import kvproto.kvrpcpb.WriteConflict.Reason;
import org.jspecify.annotations.Nullable;

/// Acquires pessimistic locks on all of the keys or none, and optionally returns their values.
///
/// A commit after `for_update_ts` is a write conflict, and the client retries with a newer ts. In
/// force-lock mode a single key is locked anyway and the response reports the conflict.
public final class PessimisticLock implements Command<PessimisticLockResponse> {
  private static final long PATIENCE_MILLIS_MAX = LockWaits.PATIENCE_MAX.toMillis();

  private final PessimisticLockRequest request;
  private final List<Key> keys;
  private final boolean forces;

  public PessimisticLock(PessimisticLockRequest request) {
    this.request = request;
    this.keys =
        request.getMutationsList().stream().map(Mutation::getKey).map(Wire::stored).toList();
    this.forces = request.getWakeUpMode() == PessimisticLockWakeUpMode.WakeUpModeForceLock;
  }

  private sealed interface Result {
    /// The key is locked, or needs no lock.
    ///
    /// @param value null if absent or not requested
    /// @param conflictTs the ts of a conflicting commit, or 0
    record Locked(boolean exists, @Nullable ByteString value, long conflictTs) implements Result {}

    record Failed(KeyError error) implements Result {}
  }

  @Override
  public Set<Key> keys() {
    return new LinkedHashSet<>(keys);
  }

  /// In the request, 0 means the default and a negative value means no wait.
  @Override
  public long patienceMillis() {
    long wanted = request.getWaitTimeout() == 0 ? PATIENCE_MILLIS_MAX : request.getWaitTimeout();
    return Math.clamp(wanted, 0, PATIENCE_MILLIS_MAX);
  }

  /// A transaction whose lock was lost can still commit if the key was not written meanwhile.
  @Override
  public boolean mayBeLost() {
    return true;
  }

  @Override
  public long maxTs() {
    long read = Timestamps.laterMoment(request.getStartVersion(), request.getForUpdateTs());
    return Timestamps.laterMoment(read, request.getMinCommitTs());
  }

  @Override
  public PessimisticLockResponse run(Workspace work) {
    if (request.getPrimaryLock().isEmpty()) {
      return refused(KeyErrors.abort("primary_lock must not be empty"));
    }
    if (forces && keys.size() != 1) {
      return refused(KeyErrors.abort("force-lock mode supports only a single key"));
    }
    if (request.getLockOnlyIfExists() && !request.getReturnValues()) {
      return refused(KeyErrors.abort("lock_only_if_exists requires return_values"));
    }
    var results = new ArrayList<Result.Locked>();
    for (int i = 0; i < keys.size(); i++) {
      var result = lock(work, keys.get(i), request.getMutations(i));
      var collected = work.checkSafePoint(keys.get(i), request.getStartVersion());
      switch (collected == null ? result : new Result.Failed(collected)) {
        case Result.Locked locked -> results.add(locked);
        case Result.Failed(var error) -> {
          work.changeNothing();
          return refused(error);
        }
      }
    }
    return answer(results);
  }

  private boolean asks() {
    return request.getReturnValues() || request.getCheckExistence();
  }

  private Result lock(Workspace work, Key key, Mutation mutation) {
    boolean mustNotExist = mutation.getAssertion() == Assertion.NotExist;
    if (mustNotExist || forces || asks()) {
      work.memory().raise(request.getForUpdateTs());
    }
    var lock = work.lock(key);
    if (lock == null) {
      return lockAnew(work, key, mustNotExist);
    }
    if (lock.startTs() != request.getStartVersion()) {
      work.isBlockedBy(
          new LockWaits.Edge(
              request.getStartVersion(), lock.startTs(), key, request.getIsFirstLock()));
      return new Result.Failed(KeyErrors.locked(key, lock));
    }
    return lock.isPessimistic()
        ? lockAgain(work, key, lock, mustNotExist)
        : new Result.Failed(KeyErrors.lockOfAnotherKind(key, lock, "a pessimistic lock"));
  }

  private Result lockAnew(Workspace work, Key key, boolean mustNotExist) {
    var newest = work.versions().newest(key, Timestamps.MAX);
    var missed =
        newest != null && Timestamps.isAfter(newest.commitTs(), request.getForUpdateTs())
            ? newest
            : null;
    if (missed != null && !forces) {
      return conflict(key, missed);
    }
    if (newest != null && wasRolledBack(work, key, newest)) {
      return new Result.Failed(
          KeyErrors.abort(
              "Txn(Mvcc(PessimisticLockRolledBack { start_ts: %s, key: %s }))"
                  .formatted(Long.toUnsignedString(request.getStartVersion()), key)));
    }
    boolean looks = newest != null && (mustNotExist || missed != null || asks());
    var change = looks ? work.versions().change(key, Timestamps.MAX) : null;
    boolean exists = change != null && change.isPut();
    boolean skips = request.getLockOnlyIfExists() && !exists;
    if (missed != null && (skips || (mustNotExist && exists))) {
      return conflict(key, missed);
    }
    if (mustNotExist && exists) {
      return new Result.Failed(KeyErrors.alreadyExists(key));
    }
    long conflictTs = missed == null ? 0 : missed.commitTs();
    if (!skips) {
      var made =
          lockAt(Timestamps.later(request.getForUpdateTs(), conflictTs))
              .minCommitTs(request.getMinCommitTs())
              .lockedWithConflict(missed != null)
              .lastChange(work.versions().lastChange(key, newest));
      work.putLock(key, made.build());
    }
    return found(work, key, change, conflictTs);
  }

  /// Handles a key that the transaction already locked; it may relock with a higher for_update_ts
  /// and another primary. A stale force-lock request gets the current lock's ts as a conflict.
  private Result lockAgain(Workspace work, Key key, Lock lock, boolean mustNotExist) {
    long forUpdateTs = request.getForUpdateTs();
    boolean isLate = forces && Timestamps.isBefore(forUpdateTs, lock.forUpdateTs());
    long at = isLate ? lock.forUpdateTs() : forUpdateTs;
    var change = mustNotExist || isLate || asks() ? work.versions().change(key, at) : null;
    if (mustNotExist && change != null && change.isPut()) {
      return Timestamps.isAfter(change.commitTs(), forUpdateTs)
          ? conflict(key, change)
          : new Result.Failed(KeyErrors.alreadyExists(key));
    }
    if (Timestamps.isAfter(forUpdateTs, lock.forUpdateTs())) {
      var renewed =
          lockAt(forUpdateTs)
              .ttlMillis(Math.max(lock.ttlMillis(), request.getLockTtl()))
              .minCommitTs(Timestamps.later(lock.minCommitTs(), request.getMinCommitTs()))
              .lockedWithConflict(lock.lockedWithConflict())
              .lastChange(lock.lastChange());
      work.putLock(key, renewed.build());
    }
    return found(work, key, change, isLate ? lock.forUpdateTs() : 0);
  }

  private Lock.Builder lockAt(long forUpdateTs) {
    var primary = Key.of(request.getPrimaryLock().toByteArray());
    return Lock.of(Lock.Kind.PESSIMISTIC, primary, request.getStartVersion())
        .ttlMillis(request.getLockTtl())
        .forUpdateTs(forUpdateTs);
  }

  private Result conflict(Key key, Version version) {
    return new Result.Failed(
        KeyErrors.conflict(
            key,
            request.getStartVersion(),
            request.getPrimaryLock().toByteArray(),
            version,
            Reason.PessimisticRetry));
  }

  private boolean wasRolledBack(Workspace work, Key key, Version newest) {
    long startTs = request.getStartVersion();
    if (Timestamps.isBefore(newest.commitTs(), startTs)) {
      return false;
    }
    var atStart = newest.commitTs() == startTs ? newest : work.versions().newest(key, startTs);
    return atStart != null
        && atStart.commitTs() == startTs
        && (atStart.record().kind() == CommitRecord.Kind.ROLLBACK
            || atStart.record().overlapsRollback());
  }

  private Result found(Workspace work, Key key, @Nullable Version change, long conflictTs) {
    if (change == null || !change.isPut()) {
      return new Result.Locked(false, null, conflictTs);
    }
    boolean tells = request.getReturnValues() || conflictTs != 0;
    var value = tells ? Wire.wrap(work.versions().value(key, change.record())) : null;
    return new Result.Locked(true, value, conflictTs);
  }

  private PessimisticLockResponse answer(List<Result.Locked> results) {
    var answer = PessimisticLockResponse.newBuilder();
    for (var result : results) {
      var value = result.value() == null ? ByteString.EMPTY : result.value();
      if (forces) {
        answer.addResults(
            PessimisticLockKeyResult.newBuilder()
                .setType(
                    result.conflictTs() == 0
                        ? PessimisticLockKeyResultType.LockResultNormal
                        : PessimisticLockKeyResultType.LockResultLockedWithConflict)
                .setValue(value)
                .setExistence(result.exists())
                .setLockedWithConflictTs(result.conflictTs()));
        continue;
      }
      if (request.getReturnValues()) {
        answer.addValues(value);
      }
      if (request.getReturnValues() || request.getCheckExistence()) {
        answer.addNotFounds(!result.exists());
      }
    }
    return answer.build();
  }

  @Override
  public PessimisticLockResponse refused(KeyError error) {
    var answer = PessimisticLockResponse.newBuilder().addErrors(error);
    if (forces) {
      answer.addResults(
          PessimisticLockKeyResult.newBuilder()
              .setType(PessimisticLockKeyResultType.LockResultFailed));
    }
    return answer.build();
  }
}
