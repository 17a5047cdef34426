package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.lock.Election;
import dev.cairn.client.lock.Lease;
import dev.cairn.client.lock.Locks;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Takes part in an election, leaves and rejoins it at random, and writes while it leads. Each
/// candidate writes only its own key, so nothing but the guard orders those writes.
final class Candidate implements Runnable, AutoCloseable {
  private static final String NAME = "leader";
  private static final String LATE_WRITES = "election: refused writes of a paused leader";
  private static final String REJOINED = "election: writes after rejoining";

  /// Shorter than most faults.
  private static final Duration LEASE = Duration.ofSeconds(4);

  private final User user;
  private final GuardedWrites writes;
  private final boolean pauses;
  private final Locks locks;
  private @Nullable Election election;
  private int joins;

  /// A guarded transaction that waits for the next leader, and its token.
  private @Nullable KvTransaction paused;

  private long pausedToken;

  /// @param pauses whether it stops in the middle of a write. Then another candidate must not.
  Candidate(User user, GuardedWrites writes, boolean pauses) {
    this.user = user;
    this.writes = writes;
    this.pauses = pauses;
    this.locks =
        Locks.of(user.client().txn(), "candidate " + user.number())
            .withPrefix(LockedCounter.PREFIX)
            .withLease(LEASE);
    user.progress().expect(LATE_WRITES);
    user.progress().expect(REJOINED);
  }

  @Override
  public void run() {
    if (paused != null) {
      commitAfterTakeover();
    } else if (election != null) {
      election.lease().ifPresentOrElse(this::lead, () -> leaveOnceIn(10));
    } else if (user.random().nextInt(3) == 0) {
      election = locks.elect(NAME, _ -> user.progress().count("election: leases"));
      joins++;
    }
  }

  private void lead(Lease lease) {
    try (var transaction = beginWrite(lease)) {
      writes.add(
          new GuardedWrites.Write(transaction.commit(), lease.fencingToken(), user.number()));
    }
    if (joins > 1) {
      user.progress().count(REJOINED);
    }
    if (pauses && user.random().nextBoolean()) {
      paused = beginWrite(lease);
      pausedToken = lease.fencingToken();
      // This ends the renewals. The lock is not released while the transaction is open.
      close();
    } else {
      leaveOnceIn(4);
    }
  }

  private KvTransaction beginWrite(Lease lease) {
    var transaction = user.client().txn().begin();
    lease.guard(transaction);
    transaction.put(LockedCounter.PREFIX + "write/" + user.number(), "" + lease.fencingToken());
    return transaction;
  }

  private void commitAfterTakeover() {
    if (locks.holder(NAME).filter(holder -> holder.fencingToken() > pausedToken).isEmpty()) {
      return;
    }
    try (var late = paused) {
      paused = null;
      var failure =
          assertThatExceptionOfType(CairnException.class)
              .as("the commit under token %d after a takeover", pausedToken)
              .isThrownBy(late::commit)
              .actual();
      if (!(failure instanceof ConflictException)) {
        throw failure;
      }
      user.progress().count(LATE_WRITES);
    }
  }

  private void leaveOnceIn(int steps) {
    if (user.random().nextInt(steps) == 0) {
      close();
    }
  }

  /// Leaves the election.
  @Override
  public void close() {
    if (election != null) {
      election.close();
      election = null;
    }
  }
}
