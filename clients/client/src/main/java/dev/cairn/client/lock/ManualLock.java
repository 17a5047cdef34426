package dev.cairn.client.lock;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.saga.internal.IdempotentCommits;
import java.time.Duration;
import java.util.Optional;

/// A lock that is not renewed in the background. It keeps no state, so any process that has the
/// fencing token can renew, use or release it. Immutable.
public final class ManualLock {
  private final Transactions transactions;
  private final StoredLock lock;
  private final String holder;
  private final Duration lease;

  ManualLock(Transactions transactions, StoredLock lock, String holder, Duration lease) {
    this.transactions = transactions;
    this.lock = lock;
    this.holder = holder;
    this.lease = lease;
  }

  /// Returns the fencing token, or empty if the lock is held. The lease counts from the start of
  /// this call.
  public Optional<Long> tryAcquire() {
    long claim = transactions.timestamp();
    return IdempotentCommits.transact(transactions, txn -> lock.claim(txn, claim, holder, lease));
  }

  /// Starts a new lease. Returns false if the lock was released or taken over.
  public boolean renew(long token) {
    return lock.renew(token, lease);
  }

  /// Returns false if the lock was released or taken over. Otherwise `txn` can commit only before
  /// that happens.
  public boolean guard(KvTransaction txn, long token) {
    return lock.guard(txn, token);
  }

  /// Does nothing if the lock has another holder, or none.
  public void release(long token) {
    lock.release(token);
  }
}
