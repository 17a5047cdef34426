package dev.cairn.client.lock;

import dev.cairn.client.KvTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// A lock that is not renewed in the background. It keeps no state, so any process that has the
/// fencing token can renew, use or release it. Immutable.
public final class ManualLock {
  private final StoredLock lock;
  private final String holder;
  private final Duration lease;
  private final boolean isLeaseChosen;

  ManualLock(StoredLock lock, String holder, Duration lease, boolean isLeaseChosen) {
    this.lock = lock;
    this.holder = holder;
    this.lease = lease;
    this.isLeaseChosen = isLeaseChosen;
  }

  /// Returns the fencing token, or empty if the lock is held. The lease counts from the start of
  /// this call.
  public Optional<Long> tryAcquire() {
    return tryAcquireWithExpiry().map(grant -> grant.holder().fencingToken());
  }

  /// Like [#tryAcquire], but also returns when the lease ends.
  public Optional<Grant> tryAcquireWithExpiry() {
    return lock.acquire((txn, claim) -> lock.claim(txn, claim, holder, lease));
  }

  /// Starts a new lease. Only a length that was set with [Locks#withLease] can make it end earlier
  /// than the current one. Returns false if the lock was released or taken over.
  public boolean renew(long token) {
    return renewWithExpiry(token).isPresent();
  }

  /// Like [#renew], but returns when the lease ends, by PD's timestamps; empty instead of false.
  public Optional<Instant> renewWithExpiry(long token) {
    return lock.renew(token, lease, /* mayShorten= */ isLeaseChosen);
  }

  /// Who has the lock, and until when; empty if nobody does.
  public Optional<Grant> current() {
    return lock.current();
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
