package dev.cairn.client.txn;

import dev.cairn.client.txn.Regions.Attempt;
import dev.cairn.client.txn.Regions.Next;
import dev.cairn.net.channel.Deadline;
import java.time.Duration;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.ResolveLockRequest;

/// Resolves a blocking lock: checks its transaction's status on the primary key, then commits or
/// rolls back the lock.
///
/// | primary key status | action |
/// |---|---|
/// | committed or rolled back | do the same to the lock |
/// | lock expired | the status check has rolled it back |
/// | expired async commit lock | committed if all secondary locks exist |
/// | lock with another primary | a pessimistic lock that pointed here is stale; release it |
/// | alive | wait; a reader may bypass it if min_commit_ts was pushed above the read ts |
final class LockResolver {
  /// How long to wait before checking again for a primary lock that is not there yet.
  private static final Duration SHORTLY = Duration.ofMillis(20);

  /// The logical bits of a timestamp; the higher bits are milliseconds.
  static final int COUNTER_BITS = 18;

  private final Regions regions;

  LockResolver(Regions regions) {
    this.regions = regions;
  }

  /// The status of a lock's transaction.
  sealed interface Way {
    /// The transaction has finished and the lock is being removed. A reader need not wait for that.
    ///
    /// @param commitTs 0 if it was rolled back
    record Decided(long commitTs) implements Way {}

    /// The transaction is alive but will commit after the read ts.
    record Passable() implements Way {}

    /// The transaction is alive for at least this long.
    record Alive(Duration left) implements Way {}
  }

  /// Resolves a lock. For a reader the lock is removed in the background, since the status is
  /// enough to continue.
  ///
  /// @param readerTs the read ts; 0 for a writer, which cannot bypass locks
  Way settle(LockInfo lock, long readerTs, Deadline deadline) {
    long now = regions.timestamp(deadline);
    var way = ask(lock, new Moment(readerTs, now, false), deadline);
    if (way instanceof Way.Alive) {
      regions.heard("key " + Reasons.key(lock.getKey()) + " is locked by a running transaction");
    }
    if (way instanceof Way.Decided(var commitTs)) {
      if (readerTs == 0) {
        carryOut(lock, commitTs, deadline);
      } else {
        regions.later(() -> carryOut(lock, commitTs, deadline));
      }
    }
    return way;
  }

  /// The parameters of a status check.
  ///
  /// @param forcesPlain whether an async commit is known to have fallen back to 2PC
  private record Moment(long readerTs, long now, boolean forcesPlain) {}

  private Way ask(LockInfo lock, Moment moment, Deadline deadline) {
    var status = status(lock, moment, deadline);
    if (status.hasError()) {
      boolean isLeftOver = status.getError().hasPrimaryMismatch() && isPessimistic(lock);
      // Otherwise the primary lock has not been written yet.
      return isLeftOver ? new Way.Decided(0) : new Way.Alive(SHORTLY);
    }
    // Some clients write locks with TTL 0, so check the lock info too.
    if (status.getLockTtl() == 0 && !status.hasLockInfo()) {
      return new Way.Decided(status.getCommitVersion());
    }
    var primary = status.getLockInfo();
    var left = left(lock.getLockVersion(), status.getLockTtl(), moment.now());
    if (primary.getUseAsyncCommit() && !moment.forcesPlain() && left.isZero()) {
      return decide(primary, moment, deadline);
    }
    return status.getAction() == Action.MinCommitTSPushed
        ? new Way.Passable()
        : new Way.Alive(left);
  }

  private CheckTxnStatusResponse status(LockInfo lock, Moment moment, Deadline deadline) {
    boolean hasExpired = left(lock.getLockVersion(), lock.getLockTtl(), moment.now()).isZero();
    return regions.askAt(
        lock.getPrimaryLock(),
        Rpc.CHECK_STATUS,
        context ->
            CheckTxnStatusRequest.newBuilder()
                .setContext(context)
                .setPrimaryKey(lock.getPrimaryLock())
                .setLockTs(lock.getLockVersion())
                .setCallerStartTs(moment.readerTs())
                .setCurrentTs(moment.now())
                .setRollbackIfNotExist(hasExpired)
                .setForceSyncCommit(moment.forcesPlain())
                .setResolvingPessimisticLock(isPessimistic(lock))
                .setVerifyIsPrimary(true)
                .build(),
        deadline);
  }

  private static boolean isPessimistic(LockInfo lock) {
    return lock.getLockType() == Op.PessimisticLock;
  }

  /// The remaining TTL by the physical time of PD timestamps; zero once expired.
  private static Duration left(long startTs, long ttlMillis, long now) {
    long until = (startTs >>> COUNTER_BITS) + ttlMillis + 1;
    return Duration.ofMillis(Math.max(0, until - (now >>> COUNTER_BITS)));
  }

  /// Decides an expired async commit transaction. A secondary lock that is missing at this check
  /// can never be written afterwards.
  private Way decide(LockInfo primary, Moment moment, Deadline deadline) {
    var found = new Secondaries(primary.getMinCommitTs());
    regions.everywhere(
        primary.getSecondariesList(),
        deadline,
        (place, keys) ->
            switch (regions.ask(
                place,
                Rpc.CHECK_SECONDARIES,
                context ->
                    CheckSecondaryLocksRequest.newBuilder()
                        .setContext(context)
                        .addAllKeys(keys)
                        .setStartVersion(primary.getLockVersion())
                        .build(),
                deadline)) {
              case Attempt.Answered<CheckSecondaryLocksResponse>(var answer) -> {
                found.add(answer, keys.size());
                yield Next.DONE;
              }
              case Attempt.Refused<CheckSecondaryLocksResponse> _,
                  Attempt.Open<CheckSecondaryLocksResponse> _ ->
                  Next.AGAIN;
            });
    // After a fallback to 2PC only the primary key decides.
    return found.isPlain()
        ? ask(primary, new Moment(moment.readerTs(), moment.now(), true), deadline)
        : new Way.Decided(found.commitTs());
  }

  /// Accumulates the status of one transaction's secondary keys.
  private static final class Secondaries {
    private long commitTs;
    private boolean decided;
    private boolean plain;

    Secondaries(long minCommitTs) {
      commitTs = minCommitTs;
    }

    synchronized void add(CheckSecondaryLocksResponse answer, int keys) {
      if (answer.getLocksCount() < keys) {
        commitTs = answer.getCommitTs();
        decided = true;
      } else if (!decided) {
        for (var lock : answer.getLocksList()) {
          plain |= !lock.getUseAsyncCommit();
          commitTs = Math.max(commitTs, lock.getMinCommitTs());
        }
      }
    }

    synchronized boolean isPlain() {
      return plain && !decided;
    }

    synchronized long commitTs() {
      return commitTs;
    }
  }

  private void carryOut(LockInfo lock, long commitTs, Deadline deadline) {
    var key = lock.getKey();
    if (isPessimistic(lock)) {
      regions.askAt(
          key,
          Rpc.UNLOCK,
          context ->
              PessimisticRollbackRequest.newBuilder()
                  .setContext(context)
                  .setStartVersion(lock.getLockVersion())
                  .setForUpdateTs(lock.getLockForUpdateTs())
                  .addKeys(key)
                  .build(),
          deadline);
      return;
    }
    regions.askAt(
        key,
        Rpc.RESOLVE,
        context ->
            ResolveLockRequest.newBuilder()
                .setContext(context)
                .setStartVersion(lock.getLockVersion())
                .setCommitVersion(commitTs)
                .addKeys(key)
                .build(),
        deadline);
  }
}
