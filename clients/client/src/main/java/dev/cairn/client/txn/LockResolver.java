package dev.cairn.client.txn;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.txn.RegionGroups.Next;
import java.time.Duration;
import java.util.List;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.KeyError;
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
/// | the check is refused | fail; a refusal says nothing about the transaction |
/// | alive | wait; a reader may bypass it if min_commit_ts was pushed above the read ts |
final class LockResolver {
  /// How long to wait before checking again for a primary lock that is not there yet.
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private final RegionRequestSender sender;
  private final RegionGroups regions;

  LockResolver(RegionRequestSender sender) {
    this.sender = sender;
    this.regions = new RegionGroups(sender);
  }

  /// The status of a lock's transaction.
  sealed interface TxnStatus {
    /// The transaction has finished and the lock is being removed. A reader need not wait for that.
    ///
    /// @param commitTs 0 if it was rolled back
    record Decided(long commitTs) implements TxnStatus {
      boolean isVisibleAt(long readTs) {
        return commitTs != 0 && Long.compareUnsigned(commitTs, readTs) <= 0;
      }
    }

    /// The transaction is alive but will commit after the read ts.
    record Bypassable() implements TxnStatus {}

    /// The transaction is alive for at least this long. Zero means that it has expired, but that
    /// this client may not roll it back.
    record Alive(Duration remainingTtl) implements TxnStatus {}
  }

  /// One lock for each transaction that holds `lock`: itself, unless it is shared. Shared locks
  /// block only writers.
  static List<LockInfo> holders(LockInfo lock) {
    return lock.getSharedLockInfosCount() == 0 ? List.of(lock) : lock.getSharedLockInfosList();
  }

  /// Resolves a lock. For a reader the lock is removed in the background, since the status is
  /// enough to continue.
  ///
  /// @param readerTs the read ts; 0 for a writer, which cannot bypass locks
  TxnStatus resolve(LockInfo lock, long readerTs, CallDeadline deadline) {
    long now = sender.timestamp(deadline);
    var txnStatus = checkStatus(lock, new StatusQuery(readerTs, now, false), deadline);
    if (txnStatus instanceof TxnStatus.Alive) {
      deadline.recordError(
          "key " + KeyErrors.formatKey(lock.getKey()) + " is locked by a running transaction");
    }
    if (txnStatus instanceof TxnStatus.Decided decided) {
      long commitTs = decided.commitTs();
      if (readerTs == 0) {
        removeLock(lock, commitTs, deadline);
      } else {
        sender.runInBackground(() -> removeLock(lock, commitTs, deadline));
      }
    }
    return txnStatus;
  }

  /// The parameters of a status check.
  ///
  /// @param forceSyncCommit whether an async commit is known to have fallen back to 2PC
  private record StatusQuery(long readerTs, long now, boolean forceSyncCommit) {}

  private TxnStatus checkStatus(LockInfo lock, StatusQuery query, CallDeadline deadline) {
    var status = sendCheckTxnStatus(lock, query, deadline);
    if (status.hasError()) {
      return statusOfError(lock, status.getError(), query);
    }
    // Some clients write locks with TTL 0, so check the lock info too.
    if (status.getLockTtl() == 0 && !status.hasLockInfo()) {
      return new TxnStatus.Decided(status.getCommitVersion());
    }
    var primary = status.getLockInfo();
    var remainingTtl = remainingTtl(lock.getLockVersion(), status.getLockTtl(), query.now());
    if (primary.getUseAsyncCommit() && !query.forceSyncCommit() && remainingTtl.isZero()) {
      return checkSecondaries(primary, query, deadline);
    }
    return status.getAction() == Action.MinCommitTSPushed
        ? new TxnStatus.Bypassable()
        : new TxnStatus.Alive(remainingTtl);
  }

  private static TxnStatus statusOfError(LockInfo lock, KeyError error, StatusQuery query) {
    if (error.hasPrimaryMismatch() && isPessimistic(lock)) {
      return new TxnStatus.Decided(0);
    }
    if (!error.hasTxnNotFound() && !error.hasPrimaryMismatch()) {
      throw unresolvable(lock, error);
    }
    // The primary lock has not been written yet.
    return new TxnStatus.Alive(hasExpired(lock, query) ? Duration.ZERO : RETRY_DELAY);
  }

  private static RejectedException unresolvable(LockInfo lock, KeyError error) {
    return new RejectedException(
        "cannot resolve the lock on key "
            + KeyErrors.formatKey(lock.getKey())
            + ": "
            + KeyErrors.format(error),
        null);
  }

  private static boolean hasExpired(LockInfo lock, StatusQuery query) {
    return remainingTtl(lock.getLockVersion(), lock.getLockTtl(), query.now()).isZero();
  }

  private CheckTxnStatusResponse sendCheckTxnStatus(
      LockInfo lock, StatusQuery query, CallDeadline deadline) {
    return sender.sendWithRetry(
        lock.getPrimaryLock(),
        Rpc.CHECK_TXN_STATUS,
        context ->
            CheckTxnStatusRequest.newBuilder()
                .setContext(context)
                .setPrimaryKey(lock.getPrimaryLock())
                .setLockTs(lock.getLockVersion())
                .setCallerStartTs(query.readerTs())
                .setCurrentTs(query.now())
                .setRollbackIfNotExist(hasExpired(lock, query))
                .setForceSyncCommit(query.forceSyncCommit())
                .setResolvingPessimisticLock(isPessimistic(lock))
                .setVerifyIsPrimary(true)
                .build(),
        deadline);
  }

  static boolean isPessimistic(LockInfo lock) {
    return lock.getLockType() == Op.PessimisticLock
        || lock.getLockType() == Op.SharedPessimisticLock;
  }

  /// The remaining TTL by the physical time of PD timestamps; zero once expired.
  private static Duration remainingTtl(long startTs, long ttlMillis, long now) {
    long until = Timestamps.physicalMillis(startTs) + ttlMillis + 1;
    return Duration.ofMillis(Math.max(0, until - Timestamps.physicalMillis(now)));
  }

  /// Decides an expired async commit transaction. A secondary lock that is missing at this check
  /// can never be written afterwards.
  private TxnStatus checkSecondaries(LockInfo primary, StatusQuery query, CallDeadline deadline) {
    var secondaries = new SecondaryStatus(primary.getMinCommitTs());
    regions.forEachRegion(
        primary.getSecondariesList(),
        deadline,
        (location, keys) -> {
          var response =
              sender
                  .sendOnce(
                      location,
                      Rpc.CHECK_SECONDARIES,
                      context ->
                          CheckSecondaryLocksRequest.newBuilder()
                              .setContext(context)
                              .addAllKeys(keys)
                              .setStartVersion(primary.getLockVersion())
                              .build(),
                      deadline)
                  .response();
          if (response == null) {
            return Next.RETRY;
          }
          if (response.hasError()) {
            throw unresolvable(primary, response.getError());
          }
          secondaries.add(response, keys.size());
          return Next.DONE;
        });
    // After a fallback to 2PC only the primary key decides.
    return secondaries.isTwoPhase()
        ? checkStatus(primary, new StatusQuery(query.readerTs(), query.now(), true), deadline)
        : new TxnStatus.Decided(secondaries.commitTs());
  }

  /// Accumulates the status of one transaction's secondary keys.
  private static final class SecondaryStatus {
    private long commitTs;
    private boolean decided;
    private boolean fellBack;

    SecondaryStatus(long minCommitTs) {
      commitTs = minCommitTs;
    }

    synchronized void add(CheckSecondaryLocksResponse response, int keys) {
      if (response.getLocksCount() < keys) {
        commitTs = response.getCommitTs();
        decided = true;
      } else if (!decided) {
        for (var lock : response.getLocksList()) {
          fellBack |= !lock.getUseAsyncCommit();
          commitTs = Math.max(commitTs, lock.getMinCommitTs());
        }
      }
    }

    synchronized boolean isTwoPhase() {
      return fellBack && !decided;
    }

    synchronized long commitTs() {
      return commitTs;
    }
  }

  private void removeLock(LockInfo lock, long commitTs, CallDeadline deadline) {
    var key = lock.getKey();
    if (isPessimistic(lock)) {
      var response =
          sender.sendWithRetry(
              key,
              Rpc.PESSIMISTIC_ROLLBACK,
              context ->
                  PessimisticRollbackRequest.newBuilder()
                      .setContext(context)
                      .setStartVersion(lock.getLockVersion())
                      .setForUpdateTs(lock.getLockForUpdateTs())
                      .addKeys(key)
                      .build(),
              deadline);
      response.getErrorsList().forEach(error -> throwIfRefused(lock, error));
      return;
    }
    var response =
        sender.sendWithRetry(
            key,
            Rpc.RESOLVE_LOCK,
            context ->
                ResolveLockRequest.newBuilder()
                    .setContext(context)
                    .setStartVersion(lock.getLockVersion())
                    .setCommitVersion(commitTs)
                    .addKeys(key)
                    .build(),
            deadline);
    throwIfRefused(lock, response.getError());
  }

  /// Other errors mean that the lock has changed, which the caller's retry finds out.
  private static void throwIfRefused(LockInfo lock, KeyError error) {
    if (!error.getAbort().isEmpty() && !error.getAbort().startsWith("Txn(")) {
      throw unresolvable(lock, error);
    }
  }
}
