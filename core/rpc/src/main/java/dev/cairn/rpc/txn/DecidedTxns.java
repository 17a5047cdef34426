package dev.cairn.rpc.txn;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// Remembers the outcomes of recently checked transactions, so that one status check serves all
/// their locks. Thread-safe.
///
/// The check of a pessimistic lock writes no rollback record, and its transaction may go on with
/// another primary key. Such a rollback therefore applies only to the pessimistic locks that had
/// the same primary key at the time of the check.
public final class DecidedTxns {
  private static final int TRANSACTIONS_MAX = 1_024;
  private static final TxnStatus.Decided ROLLED_BACK = new TxnStatus.Decided(0);

  private final Cache<Txn, TxnStatus.Decided> finished =
      CacheBuilder.newBuilder().maximumSize(TRANSACTIONS_MAX).build();

  /// When the check of a pessimistic lock found each transaction without a live primary lock.
  private final Cache<Txn, Long> lostPrimaries =
      CacheBuilder.newBuilder().maximumSize(TRANSACTIONS_MAX).build();

  /// The start ts is not enough, because a lock in another keyspace can name any.
  private record Txn(long startTs, ByteString primary) {
    static Txn of(LockInfo lock) {
      return new Txn(lock.getLockVersion(), lock.getPrimaryLock());
    }
  }

  /// The outcome for `lock`, or null if it needs a status check.
  public TxnStatus.@Nullable Decided get(LockInfo lock) {
    var outcome = finished.getIfPresent(Txn.of(lock));
    if (outcome != null || !LockInfos.isPessimistic(lock)) {
      return outcome;
    }
    Long checkedAt = lostPrimaries.getIfPresent(Txn.of(lock));
    return checkedAt != null && Timestamps.isBefore(lock.getLockForUpdateTs(), checkedAt)
        ? ROLLED_BACK
        : null;
  }

  /// The highest for_update_ts of the pessimistic locks that the check of `lock` has decided.
  public long forUpdateTsMax(LockInfo lock) {
    Long checkedAt = lostPrimaries.getIfPresent(Txn.of(lock));
    return checkedAt == null ? Long.MAX_VALUE : checkedAt - 1;
  }

  /// Takes the result of [TxnStatusResolver#resolve] for `lock` at the timestamp `now`.
  public void add(LockInfo lock, TxnStatus status, long now) {
    if (!(status instanceof TxnStatus.Decided outcome)) {
      return;
    }
    if (LockInfos.isPessimistic(lock) && outcome.commitTs() == 0) {
      lostPrimaries.put(Txn.of(lock), now);
    } else {
      finished.put(Txn.of(lock), outcome);
    }
  }
}
