package dev.cairn.rpc.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import java.util.List;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;

/// Determines the status of a lock's transaction, and rolls it back if it has expired. The caller
/// removes the lock.
///
/// | at the primary key | status |
/// |---|---|
/// | a commit or rollback record | committed or rolled back |
/// | an expired lock | rolled back by the check |
/// | an expired async commit lock | committed if all secondary keys are locked too |
/// | a live lock | alive; bypassable if min_commit_ts was pushed above the read ts |
/// | nothing | rolled back if the given lock has expired, otherwise alive |
/// | a lock with another primary | rolled back for a pessimistic lock, which is stale; otherwise alive |
/// | the check is refused | an exception; a refusal says nothing about the transaction |
///
/// @param readerTs the read ts; 0 for a caller that cannot bypass locks
/// @param now a fresh timestamp
/// @param <E> what a failed RPC throws
public record TxnStatusResolver<E extends Exception>(Rpcs<E> rpcs, long readerTs, long now) {
  /// How long to wait before checking again for a primary lock that is not there yet.
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  /// Blocking RPCs to Region leaders. The implementation fills in the request context, and never
  /// passes on a response with a Region error.
  public interface Rpcs<E extends Exception> {
    /// Sends the request to its primary key. Must set `verify_is_primary` if the caller resolves
    /// pessimistic locks, because their transaction may have changed its primary key.
    CheckTxnStatusResponse checkPrimary(CheckTxnStatusRequest.Builder request) throws E;

    /// Sends the requests of `check` for all `keys`, in any grouping, and adds each response to it.
    /// May stop once it [is conclusive][SecondaryCheck#isConclusive].
    void checkSecondaries(List<ByteString> keys, SecondaryCheck<E> check) throws E;

    /// The exception for a check of `lock` that a store refused.
    E refusal(LockInfo lock, KeyError error);
  }

  /// The status of the transaction that holds `lock`.
  public TxnStatus resolve(LockInfo lock) throws E {
    return checkPrimary(lock, false);
  }

  /// The same, but only the primary key decides, also for an async commit.
  public TxnStatus resolveAtPrimary(LockInfo lock) throws E {
    return checkPrimary(lock, true);
  }

  /// `forceSyncCommit` says that an async commit is known to have fallen back to 2PC.
  private TxnStatus checkPrimary(LockInfo lock, boolean forceSyncCommit) throws E {
    var status =
        rpcs.checkPrimary(
            CheckTxnStatusRequest.newBuilder()
                .setPrimaryKey(lock.getPrimaryLock())
                .setLockTs(lock.getLockVersion())
                .setCallerStartTs(readerTs)
                .setCurrentTs(now)
                .setRollbackIfNotExist(LockInfos.hasExpired(lock, now))
                .setForceSyncCommit(forceSyncCommit)
                .setResolvingPessimisticLock(LockInfos.isPessimistic(lock)));
    if (status.hasError()) {
      return statusOfError(lock, status.getError());
    }
    // Some clients write locks with TTL 0, so check the lock info too.
    if (status.getLockTtl() == 0 && !status.hasLockInfo()) {
      return new TxnStatus.Decided(status.getCommitVersion());
    }
    var primary = status.getLockInfo();
    var remainingTtl = LockInfos.remainingTtl(lock.getLockVersion(), status.getLockTtl(), now);
    if (primary.getUseAsyncCommit() && !forceSyncCommit && remainingTtl.isZero()) {
      var check = new SecondaryCheck<>(rpcs, primary);
      rpcs.checkSecondaries(primary.getSecondariesList(), check);
      // After a fallback to 2PC only the primary key decides.
      return check.isTwoPhase()
          ? checkPrimary(primary, true)
          : new TxnStatus.Decided(check.commitTs());
    }
    return status.getAction() == Action.MinCommitTSPushed
        ? new TxnStatus.Bypassable()
        : new TxnStatus.Alive(remainingTtl);
  }

  private TxnStatus statusOfError(LockInfo lock, KeyError error) throws E {
    if (error.hasPrimaryMismatch() && LockInfos.isPessimistic(lock)) {
      return new TxnStatus.Decided(0);
    }
    if (!error.hasTxnNotFound() && !error.hasPrimaryMismatch()) {
      throw rpcs.refusal(lock, error);
    }
    // The primary lock has not been written yet.
    return new TxnStatus.Alive(LockInfos.hasExpired(lock, now) ? Duration.ZERO : RETRY_DELAY);
  }

  /// Decides an expired async commit transaction from its secondary keys. A lock that is missing at
  /// this check can never be written afterwards. Thread-safe.
  public static final class SecondaryCheck<E extends Exception> {
    private final Rpcs<E> rpcs;
    private final LockInfo primary;
    private long commitTs;
    private boolean decided;
    private boolean fellBack;

    private SecondaryCheck(Rpcs<E> rpcs, LockInfo primary) {
      this.rpcs = rpcs;
      this.primary = primary;
      this.commitTs = primary.getMinCommitTs();
    }

    /// The request for keys of one Region.
    public CheckSecondaryLocksRequest.Builder request(List<ByteString> keys) {
      return CheckSecondaryLocksRequest.newBuilder()
          .addAllKeys(keys)
          .setStartVersion(primary.getLockVersion());
    }

    /// Takes the response to the request for `keys`.
    public synchronized void add(List<ByteString> keys, CheckSecondaryLocksResponse response)
        throws E {
      if (response.hasError()) {
        throw rpcs.refusal(primary, response.getError());
      }
      if (response.getLocksCount() < keys.size()) {
        commitTs = response.getCommitTs();
        decided = true;
      } else if (!decided) {
        for (var lock : response.getLocksList()) {
          fellBack |= !lock.getUseAsyncCommit();
          commitTs = Timestamps.max(commitTs, lock.getMinCommitTs());
        }
      }
    }

    /// Whether the remaining keys need not be checked.
    public synchronized boolean isConclusive() {
      return decided || fellBack;
    }

    private synchronized boolean isTwoPhase() {
      return fellBack && !decided;
    }

    private synchronized long commitTs() {
      return commitTs;
    }
  }
}
