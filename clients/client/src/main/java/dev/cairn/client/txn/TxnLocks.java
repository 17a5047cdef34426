package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.rpc.txn.LockInfos;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import kvproto.kvrpcpb.LockInfo;

/// The locks of one other transaction that a request has met. They have the same primary key, so
/// one status check decides them all.
///
/// @param locks not empty
record TxnLocks(List<LockInfo> locks) {
  /// From this many keys on, a transaction takes long to remove its own locks.
  private static final long LARGE_KEYS = 256;

  private record Owner(long startTs, ByteString primary) {}

  static TxnLocks of(LockInfo lock) {
    return new TxnLocks(List.of(lock));
  }

  /// Groups the holders of `locks`, in the order in which each transaction first appears.
  static List<TxnLocks> byTransaction(List<LockInfo> locks) {
    var byOwner = new LinkedHashMap<Owner, List<LockInfo>>();
    for (var lock : locks) {
      for (var holder : LockInfos.holders(lock)) {
        var owner = new Owner(holder.getLockVersion(), holder.getPrimaryLock());
        byOwner.computeIfAbsent(owner, unused -> new ArrayList<>()).add(holder);
      }
    }
    return byOwner.values().stream().map(TxnLocks::new).toList();
  }

  long startTs() {
    return locks.get(0).getLockVersion();
  }

  /// The lock for the status check: a prewritten one if there is any, since its check is final.
  LockInfo checked() {
    for (var lock : locks) {
      if (!LockInfos.isPessimistic(lock)) {
        return lock;
      }
    }
    return locks.get(0);
  }

  /// The size is unsigned. A pessimistic lock has 0, and one of a pipelined transaction the
  /// maximum.
  boolean isLarge() {
    return Long.compareUnsigned(checked().getTxnSize(), LARGE_KEYS) >= 0;
  }

  /// Whether the transaction, which has finished, probably has further locks that will not go soon.
  /// Otherwise its client is removing them, and a search of the Region would be wasted.
  boolean mayHaveMore(long commitTs, long now) {
    var lock = checked();
    long txnSize = lock.getTxnSize();
    if (txnSize > 0 && txnSize <= locks.size()) {
      return false;
    }
    return isLarge()
        || LockInfos.hasExpired(lock, now)
        || (LockInfos.isPessimistic(lock) && commitTs == 0);
  }
}
