package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.LastChange;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.Timestamps;
import java.util.List;
import kvproto.kvrpcpb.Assertion;
import kvproto.kvrpcpb.AssertionLevel;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteRequest.PessimisticAction;
import kvproto.kvrpcpb.WriteConflict.Reason;
import org.jspecify.annotations.Nullable;

/// Prewrites one mutation of a [Prewrite]. Single use.
final class KeyPrewrite {
  private final PrewriteRequest request;
  private final Mutation mutation;
  private final Key key;
  private final Workspace work;
  private final Prewrite.CommitBound bound;
  private final long startTs;
  private final PessimisticAction action;
  private final long expectedForUpdateTs;
  private final long generation;
  private @Nullable Lock own;
  private @Nullable Version before;
  private boolean lookedBefore;

  sealed interface Outcome {
    /// The lock to write; `replacesOwnLock` if it replaces the transaction's existing lock.
    record Locked(Lock lock, boolean overOwn) implements Outcome {}

    /// Nothing to write.
    record Done() implements Outcome {}

    /// Another transaction holds the lock.
    record Blocked(KeyError error) implements Outcome {}

    /// The transaction cannot continue.
    record Failed(KeyError error) implements Outcome {}

    /// The mutation's assertion failed. Any other fatal error takes precedence.
    record Surprised(KeyError error) implements Outcome {}

    /// A duplicate request: the transaction is already committed.
    record CommittedBefore(long commitTs) implements Outcome {}
  }

  /// Prepares the mutation at `index`.
  ///
  /// @param generation the flush generation of a pipelined transaction, otherwise 0
  KeyPrewrite(
      PrewriteRequest request,
      int index,
      Key key,
      Workspace work,
      Prewrite.CommitBound bound,
      long generation) {
    this.request = request;
    this.mutation = request.getMutations(index);
    this.key = key;
    this.work = work;
    this.bound = bound;
    this.startTs = request.getStartVersion();
    this.generation = generation;
    this.action =
        index < request.getPessimisticActionsCount()
            ? request.getPessimisticActions(index)
            : PessimisticAction.SKIP_PESSIMISTIC_CHECK;
    this.expectedForUpdateTs = expectedForUpdateTs(request, index);
  }

  /// Returns 0 if the request has no constraint for this mutation.
  private static long expectedForUpdateTs(PrewriteRequest request, int index) {
    for (var constraint : request.getForUpdateTsConstraintsList()) {
      if (constraint.getIndex() == index) {
        return constraint.getExpectedForUpdateTs();
      }
    }
    return 0;
  }

  Outcome run() {
    if (mustNotExist()) {
      work.memory().raise(startTs);
    }
    own = work.lock(key);
    var ended = own == null ? withoutLock() : withLock(own);
    if (ended == null) {
      ended = skipsConstraints() ? checkFate() : checkBefore();
    }
    if (ended == null) {
      ended = checkAssertion();
    }
    // GC may have removed the conflict. A retry of what has already succeeded stays a success.
    boolean isRetry = ended instanceof Outcome.Done || ended instanceof Outcome.CommittedBefore;
    var collected = isRetry ? null : work.checkSafePoint(key, startTs);
    if (collected != null) {
      return new Outcome.Failed(collected);
    }
    if (ended != null) {
      return ended;
    }
    return mutation.getOp() == Op.CheckNotExists ? checked() : lock();
  }

  private boolean isPessimistic() {
    return request.getForUpdateTs() != 0;
  }

  private boolean mustNotExist() {
    return mutation.getOp() == Op.Insert || mutation.getOp() == Op.CheckNotExists;
  }

  /// Checks an existing lock. Returns null to continue.
  private @Nullable Outcome withLock(Lock lock) {
    if (lock.startTs() != startTs) {
      return action == PessimisticAction.DO_PESSIMISTIC_CHECK
          ? lost("LockTsMismatch")
          : unlessCommitted(new Outcome.Blocked(blockedBy(lock)));
    }
    if (!lock.isPessimistic()) {
      return generation > lock.generation() ? inLaterPart(lock) : again(lock);
    }
    if (!isPessimistic()) {
      return new Outcome.Failed(KeyErrors.lockOfAnotherKind(key, lock, "an optimistic lock"));
    }
    return expectedForUpdateTs != 0 && lock.forUpdateTs() != expectedForUpdateTs
        ? lost("LockForUpdateTsMismatch")
        : null;
  }

  /// Handles a duplicate request. An already prewritten key rules out 1PC.
  private Outcome again(Lock lock) {
    if (lock.isAsyncCommit() && !request.getTryOnePc()) {
      bound.include(lock.minCommitTs());
    } else {
      bound.giveUp();
    }
    return new Outcome.Done();
  }

  /// A higher generation overwrites the transaction's earlier flush.
  private @Nullable Outcome inLaterPart(Lock lock) {
    return mustNotExist() && lock.kind() == Lock.Kind.PUT
        ? new Outcome.Failed(KeyErrors.alreadyExists(key))
        : null;
  }

  /// A pessimistic transaction already holds the locks that order it. A lock on its other keys
  /// belongs to a transaction that lost, so it is reported with TTL 0 to be resolved immediately.
  private KeyError blockedBy(Lock lock) {
    return KeyErrors.locked(key, isPessimistic() ? lock.toBuilder().ttlMillis(0).build() : lock);
  }

  /// Amends a missing pessimistic lock if the key has not been written since the start ts.
  private @Nullable Outcome withoutLock() {
    if (action != PessimisticAction.DO_PESSIMISTIC_CHECK || isUntouched()) {
      return null;
    }
    var newest = lookBefore();
    return newest != null && !Timestamps.isBefore(newest.commitTs(), startTs)
        ? lost("LockMissingAmendFail")
        : null;
  }

  private Outcome lost(String reason) {
    return unlessCommitted(
        new Outcome.Failed(KeyErrors.pessimisticLockNotFound(key, startTs, reason)));
  }

  /// If the first response was lost, a retry sees the transaction's own commit as a conflict.
  private Outcome unlessCommitted(Outcome outcome) {
    return Fate.of(work.versions(), key, startTs) instanceof Fate.Committed(var version)
        ? new Outcome.CommittedBefore(version.commitTs())
        : outcome;
  }

  /// Whether the write record lookup can be skipped: no conflict, commit or rollback can exist.
  /// `Op.Lock` always looks, because it must record the last change.
  private boolean isUntouched() {
    return mutation.getOp() != Op.Lock && work.isUntouchedSince(key, startTs);
  }

  private @Nullable Version lookBefore() {
    lookedBefore = true;
    before = work.versions().newest(key, Timestamps.MAX);
    return before;
  }

  private boolean skipsConstraints() {
    if (!isPessimistic()) {
      return request.getSkipConstraintCheck();
    }
    return switch (action) {
      case DO_PESSIMISTIC_CHECK -> true;
      case DO_CONSTRAINT_CHECK -> false;
      // An unlocked key is checked only if the request may be a retry.
      case SKIP_PESSIMISTIC_CHECK, UNRECOGNIZED -> !request.getContext().getIsRetryRequest();
    };
  }

  /// A request that arrives after the commit or rollback must not restart the transaction, even
  /// when constraint checks are skipped.
  private @Nullable Outcome checkFate() {
    if (own != null || lookedBefore || isUntouched()) {
      return null;
    }
    var newest = lookBefore();
    if (newest == null || Timestamps.isBefore(newest.commitTs(), startTs)) {
      return null;
    }
    return switch (Fate.of(work.versions(), key, startTs)) {
      case Fate.Committed(var version) -> new Outcome.CommittedBefore(version.commitTs());
      case Fate.RolledBack() ->
          new Outcome.Failed(
              conflict(
                  new Version(startTs, CommitRecord.rollback(startTs, true)),
                  Reason.SelfRolledBack));
      case Fate.Unknown _ -> null;
    };
  }

  /// Checks for write conflicts and constraint violations. Returns null if there are none.
  private @Nullable Outcome checkBefore() {
    if (!mustNotExist() && isUntouched()) {
      return null;
    }
    var version = lookBefore();
    boolean asOptimistic = !isPessimistic() || action == PessimisticAction.DO_CONSTRAINT_CHECK;
    while (version != null) {
      boolean isRollback = version.record().kind() == CommitRecord.Kind.ROLLBACK;
      if (version.commitTs() == startTs && (isRollback || version.record().overlapsRollback())) {
        return new Outcome.Failed(conflict(version, Reason.SelfRolledBack));
      }
      if (asOptimistic && Timestamps.isAfter(version.commitTs(), startTs)) {
        var reason = isPessimistic() ? Reason.LazyUniquenessCheck : Reason.Optimistic;
        return unlessCommitted(new Outcome.Failed(conflict(version, reason)));
      }
      if (!isPessimistic() || !Timestamps.isAfter(version.commitTs(), request.getForUpdateTs())) {
        break;
      }
      // A rollback record can appear under a pessimistic lock and is not a conflict.
      if (!isRollback) {
        return lost("NonLockKeyConflict");
      }
      version = work.versions().older(key);
    }
    return version != null && mustNotExist() && exists()
        ? new Outcome.Failed(KeyErrors.alreadyExists(key))
        : null;
  }

  /// Whether the key exists for this transaction, which may have deleted it in an earlier flush.
  private boolean exists() {
    if (own != null && own.kind() == Lock.Kind.DELETE) {
      return false;
    }
    var change = work.versions().change(key, Timestamps.MAX);
    return change != null && change.isPut();
  }

  private KeyError conflict(Version version, Reason reason) {
    return KeyErrors.conflict(
        key, startTs, request.getPrimaryLock().toByteArray(), version, reason);
  }

  /// Checks the client's existence assertion, which catches client bugs before they corrupt data.
  private @Nullable Outcome checkAssertion() {
    var assertion = mutation.getAssertion();
    boolean isLaterPart = generation != 0 && own != null;
    boolean isChecked =
        !skipsConstraints() || (own == null && action == PessimisticAction.DO_PESSIMISTIC_CHECK);
    boolean looks =
        request.getAssertionLevel() == AssertionLevel.Strict
            || (request.getAssertionLevel() == AssertionLevel.Fast && isChecked);
    if (!looks || isLaterPart || assertion == Assertion.None) {
      return null;
    }
    var change = work.versions().change(key, Timestamps.MAX);
    boolean exists = change != null && change.isPut();
    if (exists == (assertion == Assertion.Exist)) {
      return null;
    }
    var reason = isChecked ? null : checkBefore();
    return reason != null
        ? reason
        : new Outcome.Surprised(KeyErrors.assertionFailed(key, startTs, assertion, change));
  }

  /// `CheckNotExists` writes nothing, so its min_commit_ts does not depend on max_ts.
  private Outcome checked() {
    if (bound.isWanted()) {
      bound.include(Timestamps.later(request.getMinCommitTs(), startTs + 1));
    }
    return new Outcome.Done();
  }

  private Outcome lock() {
    Lock plain = plainLock();
    if (!bound.isWanted()) {
      return new Outcome.Locked(plain, own != null);
    }
    // Even a blind write must commit after the latest existing version.
    long newest = before == null ? 0 : before.commitTs();
    long floor = Timestamps.later(newest, Timestamps.later(startTs, plain.forUpdateTs()));
    var secondaries = request.getUseAsyncCommit() ? secondaries() : null;
    Lock bounded =
        work.held()
            .put(
                key,
                floor,
                earliest ->
                    plain.toBuilder()
                        .secondaries(secondaries)
                        .minCommitTs(Timestamps.later(earliest, plain.minCommitTs()))
                        .build());
    long latest = request.getMaxCommitTs();
    if (latest != 0 && Timestamps.isAfter(bounded.minCommitTs(), latest)) {
      bound.giveUp();
      return unlessCommitted(new Outcome.Locked(plain, own != null));
    }
    bound.include(bounded.minCommitTs());
    return new Outcome.Locked(bounded, own != null);
  }

  /// Only the primary lock lists the secondaries.
  private List<Key> secondaries() {
    return mutation.getKey().equals(request.getPrimaryLock())
        ? request.getSecondariesList().stream().map(one -> Key.of(one.toByteArray())).toList()
        : List.of();
  }

  private Lock plainLock() {
    var kind =
        switch (mutation.getOp()) {
          case Del -> Lock.Kind.DELETE;
          case Lock -> Lock.Kind.LOCK;
          default -> Lock.Kind.PUT;
        };
    var lock =
        Lock.of(kind, Key.of(request.getPrimaryLock().toByteArray()), startTs)
            .ttlMillis(request.getLockTtl())
            .forUpdateTs(request.getForUpdateTs())
            .txnSize(request.getTxnSize())
            .minCommitTs(request.getMinCommitTs())
            .generation(generation)
            .source(request.getContext().getTxnSource());
    if (kind == Lock.Kind.LOCK) {
      lock.lastChange(lastChange());
    }
    if (own != null) {
      // The pessimistic lock's TTL or min_commit_ts may have been raised.
      lock.ttlMillis(Math.max(request.getLockTtl(), own.ttlMillis()))
          .forUpdateTs(Timestamps.later(request.getForUpdateTs(), own.forUpdateTs()))
          .minCommitTs(Timestamps.later(request.getMinCommitTs(), own.minCommitTs()));
    }
    if (own != null && own.hasLongValue()) {
      work.removeValue(key, startTs);
    }
    if (kind == Lock.Kind.PUT) {
      byte[] value = mutation.getValue().toByteArray();
      if (value.length <= CommitRecord.SHORT_VALUE_MAX) {
        lock.shortValue(value);
      } else {
        work.putValue(key, startTs, value);
      }
    }
    return lock.build();
  }

  private LastChange lastChange() {
    if (lookedBefore) {
      return work.versions().lastChange(key, before);
    }
    return own != null ? own.lastChange() : LastChange.UNKNOWN;
  }
}
