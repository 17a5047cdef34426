package dev.cairn.client.lock;

import dev.cairn.client.Transactions;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.Names;
import dev.cairn.client.policy.Durations;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/// Named locks that processes share. They are neither reentrant nor fair. Immutable.
///
/// ```
/// var locks = Locks.of(client.txn(), "worker-1");
/// try (var lease = locks.tryAcquire("report", Duration.ofMinutes(1)).orElseThrow()) {
///   lease.execute(txn -> txn.put("report/state", "done"));
/// }
/// ```
public final class Locks {
  private final Transactions transactions;
  private final String holder;
  private final String prefix;
  private final Duration lease;
  private final boolean isLeaseChosen;

  private Locks(
      Transactions transactions,
      String holder,
      String prefix,
      Duration lease,
      boolean isLeaseChosen) {
    this.transactions = Objects.requireNonNull(transactions, "transactions is null");
    this.holder = Names.check("the holder", holder);
    this.prefix = Names.check("the prefix", prefix);
    this.lease = Durations.check("lease", lease);
    this.isLeaseChosen = isLeaseChosen;
  }

  /// Locks with the default settings.
  ///
  /// @param holder shown to others, such as this process's address; it need not be unique
  public static Locks of(Transactions transactions, String holder) {
    return new Locks(transactions, holder, "cairn/lock/", Duration.ofSeconds(15), false);
  }

  /// The prefix of the stored keys. Default: `cairn/lock/`.
  public Locks withPrefix(String newPrefix) {
    return new Locks(transactions, holder, newPrefix, lease, isLeaseChosen);
  }

  /// How long after its last renewal a lock is free. Default: 15 seconds.
  public Locks withLease(Duration newLease) {
    return new Locks(transactions, holder, prefix, newLease, true);
  }

  /// Acquires a lock, or returns empty if it is held. After `UndeterminedException`, it may be
  /// blocked for one lease.
  public Optional<Lease> tryAcquire(String name) {
    var lock = lock(name);
    var clock = transactions.context().router().clock();
    Optional<Lease> acquired =
        lock.acquire((txn, claim) -> {
          long startNanos = clock.monotonicNanos();
          return lock.claim(txn, claim, holder, lease)
              .map(grant -> grant.holder().fencingToken())
              .map(token -> new Lease(transactions, lock, token, lease, startNanos));
        });
    if (acquired.isPresent() && !acquired.get().isHeld()) {
      throw new UnavailableException(
          "acquiring " + lock + " took longer than its lease of " + lease, null);
    }
    acquired.ifPresent(Lease::start);
    return acquired;
  }

  /// The same, but waits up to `timeout` for the lock to become free.
  public Optional<Lease> tryAcquire(String name, Duration timeout) {
    var context = transactions.context();
    var deadline = context.router().deadlineIn(Durations.check("timeout", timeout));
    var backoff = context.router().backoff();
    var acquired = tryAcquire(name);
    while (acquired.isEmpty() && !deadline.expired()) {
      context.cluster().pause(Collections.min(List.of(backoff.next(), deadline.remaining())));
      acquired = tryAcquire(name);
    }
    return acquired;
  }

  /// Who has a lock, or leads an election; empty if nobody does.
  public Optional<Holder> holder(String name) {
    return lock(name).current().map(Grant::holder);
  }

  /// Competes for a lock in the background, and again whenever it is lost.
  ///
  /// @param onElected runs on a platform thread of the client for each new lease. If it throws, the
  ///   lease is closed. It may block or compute, but no new lease is acquired until it returns.
  public Election elect(String name, Consumer<Lease> onElected) {
    var election =
        new Election(
            transactions.context(),
            lock(name),
            lease.dividedBy(10),
            () -> tryAcquire(name),
            onElected);
    election.start();
    return election;
  }

  /// The lock of this name, for a holder that renews it by itself.
  public ManualLock manual(String name) {
    return new ManualLock(lock(name), holder, lease, isLeaseChosen);
  }

  private StoredLock lock(String name) {
    return new StoredLock(transactions, prefix, Names.check("the lock's name", name));
  }
}
