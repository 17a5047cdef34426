package dev.cairn.client.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.saga.MemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class LocksTest {
  private static final Duration LEASE = Duration.ofMinutes(1);

  private final MemoryCluster cluster = new MemoryCluster();
  private final Transactions txn = cluster.client();
  private final Locks ann = Locks.of(txn, "ann").withLease(LEASE);
  private final Locks bob = Locks.of(txn, "bob").withLease(LEASE);

  @Test
  void aLockIsRenewedUntilItIsReleased() {
    var lease = ann.tryAcquire("job").orElseThrow();
    assertThat(bob.tryAcquire("job", LEASE.multipliedBy(3))).isEmpty();
    assertThat(bob.holder("job")).contains(new Holder("ann", lease.fencingToken()));
    assertThat(lease.whenEnded()).isNotDone();
    lease.close();
    assertThat(lease.whenEnded()).isDone();
    assertThat(txn.snapshot().scan(Range.prefix("cairn/"))).isEmpty();
    assertThat(bob.tryAcquire("job").orElseThrow().fencingToken())
        .isGreaterThan(lease.fencingToken());
  }

  @Test
  void aHolderThatPausesInsideATransactionCannotCommitOrRelease() {
    var lease = ann.tryAcquire("job").orElseThrow();
    assertThatThrownBy(() ->
            lease.execute(t -> {
              t.put("result", "ann");
              cluster.freeze(LEASE);
              assertThat(bob.tryAcquire("job")).isPresent();
            }))
        .isInstanceOf(ConflictException.class);
    assertThatThrownBy(() -> lease.execute(t -> t.put("result", "ann")))
        .isInstanceOf(LockLostException.class);
    lease.close();
    assertThat(txn.snapshot().get("result")).isEmpty();
    assertThat(ann.holder("job").map(Holder::name)).contains("bob");
  }

  @Test
  void aRenewalWithoutALengthNeverShortensTheLease() {
    long token = ann.manual("job").tryAcquire().orElseThrow();
    var withoutLength = Locks.of(txn, "ann").manual("job");
    assertThat(withoutLength.renew(token)).isTrue();
    cluster.freeze(LEASE.minusSeconds(1));
    assertThat(bob.tryAcquire("job")).isEmpty();

    assertThat(withoutLength.renew(token)).isTrue();
    cluster.freeze(Duration.ofSeconds(14));
    assertThat(bob.tryAcquire("job")).isEmpty();
    cluster.freeze(Duration.ofSeconds(1));
    assertThat(bob.tryAcquire("job")).isPresent();
  }

  @Test
  void aNewPdLeaderDoesNotEndALeaseEarly() {
    assertThat(ann.manual("job").tryAcquire()).isPresent();
    cluster.freeze(LEASE.minusSeconds(2));
    cluster.changePdLeader(Duration.ofSeconds(3));
    assertThat(bob.tryAcquire("job")).isEmpty();

    cluster.freeze(Duration.ofSeconds(3));
    assertThat(bob.tryAcquire("job")).isPresent();
  }

  @Test
  void aBackgroundRenewalKeepsALongerLease() {
    long token = ann.tryAcquire("job").orElseThrow().fencingToken();
    assertThat(ann.withLease(LEASE.multipliedBy(10)).manual("job").renew(token)).isTrue();
    cluster.pause(LEASE);
    cluster.freeze(LEASE.multipliedBy(2));
    assertThat(bob.tryAcquire("job")).isEmpty();
  }

  @Test
  void onlyRenewalsClaimTheReserveOfAQuota() {
    var lease = ann.tryAcquire("job").orElseThrow();
    lease.execute(t -> t.put("result", "ann"));
    assertThat(cluster.requestSources).containsOnly("");
    cluster.requestSources.clear();

    cluster.pause(LEASE.dividedBy(3));
    assertThat(cluster.requestSources).hasSize(2).containsOnly("cairn_lease_renewal");
  }

  @Test
  void aRenewalThatFindsAnotherOwnerEndsTheLease() {
    var lease = ann.tryAcquire("job").orElseThrow();
    txn.execute(t -> t.delete("cairn/lock/lease/job"));
    assertThat(bob.tryAcquire("job")).isPresent();

    cluster.pause(LEASE.dividedBy(3));
    assertThat(lease.isHeld()).isFalse();
    assertThat(lease.whenEnded()).isDone();
  }

  @Test
  void aTransactionFromBeforeTheLockIsRefused() {
    var early = txn.begin();
    assertThat(early.get("result")).isEmpty();
    var lease = ann.tryAcquire("job").orElseThrow();
    assertThatThrownBy(() -> lease.guard(early)).hasMessageContaining("from before lock 'job'");
    assertThat(lease.isHeld()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void anUndeterminedAcquisitionIsResolved(MemoryCluster.Loss loss) {
    cluster.loseCommits(1, loss);
    ann.tryAcquire("job").orElseThrow().execute(t -> t.put("result", "ann"));
    assertThat(bob.tryAcquire("job")).isEmpty();
  }

  @Test
  void anInterruptedThreadReleasesItsLocksAndStaysInterrupted() {
    var lease = ann.tryAcquire("job").orElseThrow();
    long token = ann.manual("manual").tryAcquire().orElseThrow();
    var election = ann.elect("leader", _ -> {});
    cluster.pause(LEASE);
    var _ = ann.manual("manual").renew(token);

    Thread.currentThread().interrupt();
    try {
      lease.close();
      election.close();
      ann.manual("manual").release(token);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(txn.snapshot().scan(Range.prefix("cairn/"))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void anInterruptedAcquisitionLeavesTheLockFree(MemoryCluster.Loss loss) {
    cluster.loseCommits(1, loss);
    cluster.interruptsAtLoss = true;
    try {
      assertThatThrownBy(() -> ann.withLease(Duration.ofDays(1)).tryAcquire("job"))
          .isInstanceOf(InterruptedCallException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(bob.tryAcquire("job")).isPresent();
  }

  @Test
  void anElectionPassesOnAndIsWonAgainAfterAPause() {
    var leases = new ArrayList<Lease>();
    var first = ann.elect("leader", leases::add);
    cluster.pause(LEASE);
    var second = bob.elect("leader", leases::add);
    cluster.pause(LEASE);
    assertThat(second.lease()).isEmpty();
    first.close();
    cluster.pause(LEASE);
    assertThat(second.lease()).contains(leases.get(1));
    cluster.freeze(LEASE);
    cluster.pause(LEASE);
    assertThat(leases).map(lease -> lease.whenEnded().isDone()).containsExactly(true, true, false);
    assertThat(first.lease()).isEmpty();
  }

  @Test
  void aLeaderThatFailsToStartResigns() {
    var leases = new ArrayList<Lease>();
    try (var _ =
        ann.elect(
            "leader",
            lease -> {
              leases.add(lease);
              throw new IllegalStateException("cannot start");
            })) {
      cluster.pause(LEASE);
      assertThat(leases).hasSizeGreaterThan(1).noneMatch(Lease::isHeld);
      assertThat(bob.tryAcquire("leader")).isPresent();
    }
  }

  @Test
  void aReleaseWaitsForAGuardedTransaction() {
    var open = txn.begin();
    try (var lease = ann.tryAcquire("job").orElseThrow()) {
      lease.guard(open);
    }
    assertThat(bob.tryAcquire("job")).isEmpty();
    open.commit();
    assertThat(bob.tryAcquire("job", Duration.ofSeconds(1))).isPresent();
  }

  @Test
  void aCandidateLeadsAgainOnlyAfterItHasStopped() {
    var events = new ArrayList<String>();
    var election =
        ann.elect(
            "leader",
            lease -> {
              events.add("start");
              var _ = lease.whenEnded().thenRun(() -> events.add("stop"));
            });
    cluster.pause(Duration.ofSeconds(1));
    cluster.freeze(LEASE);
    cluster.pause(LEASE);
    assertThat(events).containsExactly("start", "stop", "start");
    assertThat(election.lease()).isPresent();
  }
}
