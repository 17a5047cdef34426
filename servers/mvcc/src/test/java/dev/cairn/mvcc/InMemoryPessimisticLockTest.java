package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// In-memory pessimistic locks, which behave like persisted ones but may be lost.
final class InMemoryPessimisticLockTest {
  private final SingleRegionStore region = new SingleRegionStore();

  private boolean isWritten(String key) {
    return region.writtenLockOn(key) != null;
  }

  @Test
  void pessimisticLockIsNotPersisted() {
    region.txn(10).locks("a", "b");
    assertThat(isWritten("a")).isFalse();
    assertThat(region.txn(20).lockError("a")).isEqualTo("locked by 10");
    assertThat(region.txn(20).put("b", "1").prewriteError()).isEqualTo("locked by 10");
    region.txn(10).unlocks(10, "a", "b");
    region.txn(20).locks("a", "b");
  }

  @Test
  void heartbeatAndRelockUpdateTheLockInMemory() {
    var txn = region.txn(10).locks("a").forUpdate(15).locks("a");
    assertThat(txn.heartbeat("a", 5_000)).isEqualTo("5000 ms");
    assertThat(txn.status("a", ask -> ask.setCallerStartTs(20)).getLockTtl()).isEqualTo(5_000);
    assertThat(region.requireLock("a").forUpdateTs()).isEqualTo(15);
    assertThat(isWritten("a")).isFalse();
  }

  @Test
  void prewriteReplacesTheInMemoryLock() {
    region.txn(10).locks("a").putLocked("a", "1").prewrites().commitsAt(20);
    assertThat(region.lockOn("a")).isNull();
    region.txn(30).locks("a").inOnePhase().putLocked("a", "2").prewrites();
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.transactions.pessimisticLocks().bytes()).isZero();
  }

  @Test
  void inMemoryLockCanBeResolved() {
    region.txn(10).locks("a", "b", "c");
    assertThat(region.txn(10).resolve(20, "a")).isEmpty();
    assertThat(region.txn(10).resolve(0, "b")).isEmpty();
    region.txn(10).rollsBack("c");
    assertThat(List.of("a", "b", "c")).allMatch(key -> region.lockOn(key) == null);
    assertThat(region.historyOf("c")).startsWith("10 ROLLBACK");
  }

  @Test
  void lockLostOnLeaderChangeIsAmendedWithoutAConflict() {
    var txn = region.txn(10).locks("a", "b");
    region.failOver();
    assertThat(region.lockOn("a")).isNull();
    txn.putLocked("a", "1").prewrites().commitsAt(30, "a");
    region.txn(20).prewrites("b", "2").commitsAt(25);
    assertThat(region.txn(10).forUpdate(10).putLocked("b", "1").prewriteError())
        .isEqualTo("PessimisticLockNotFound");
  }

  @Test
  void lockFromAnEarlierTermIsInvalidAfterReelection() {
    region.txn(10).locks("a");
    region.kv.regainLeadership();
    assertThat(region.lockOn("a")).isNull();
    region.txn(20).locks("a");
    assertThat(region.requireLock("a").startTs()).isEqualTo(20);
  }

  @Test
  void locksArePersistedBeforeAPlannedChange() {
    region.txn(10).locks("a", "b").unlocks(10, "b");
    var changes = new AtomicInteger();
    region.transactions.persistLocksBefore(1, changes::incrementAndGet);
    region.thread.runReady();
    assertThat(changes).hasValue(1);
    assertThat(isWritten("a")).isTrue();
    assertThat(isWritten("b")).isFalse();
    assertThat(region.transactions.pessimisticLocks().bytes()).isZero();
    // Locks acquired in the meantime are not lost either.
    region.txn(20).locks("c");
    assertThat(isWritten("c")).isTrue();
    region.failOver();
    assertThat(region.txn(30).lockError("a")).isEqualTo("locked by 10");
    region.txn(10).unlocks(10, "a");
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void inMemoryLockingResumesIfTheChangeDoesNotHappen() {
    region.txn(10).locks("a");
    region.transactions.persistLocksBefore(1, () -> {});
    region.advance(Duration.ofSeconds(1));
    region.txn(10).locks("b");
    assertThat(isWritten("b")).isFalse();
    // This lock stays in the engine.
    region.txn(10).forUpdate(15).locks("a");
    assertThat(isWritten("a")).isTrue();
    assertThat(region.requireLock("a").forUpdateTs()).isEqualTo(15);
  }

  @Test
  void memoryLimitIsEnforced() {
    region.inMemory = new PessimisticLockTable.Limits(600, 10_000, false);
    region.failOver();
    region.txn(10).locks("a").locks("b").locks("c");
    assertThat(isWritten("b")).isFalse();
    assertThat(isWritten("c")).isTrue();
    assertThat(region.transactions.pessimisticLocks().bytes()).isBetween(500L, 600L);
    region.transactions.pessimisticLocks().retainRegions(List.of(region.kv.view()));
    assertThat(region.lockOn("a")).isNotNull();
    region.transactions.pessimisticLocks().retainRegions(List.of());
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.transactions.pessimisticLocks().bytes()).isZero();
  }

  @Test
  void locksOverTheLimitArePipelined() {
    region.inMemory = new PessimisticLockTable.Limits(0, 0, true);
    region.failOver();
    region.kv.holdWrites();
    region.txn(10).locks("a");
    var second = region.txn(20).lockForUpdate(lock -> lock.setWaitTimeout(-1), "a");
    assertThat(isWritten("a")).isFalse();
    assertThat(second.isPending()).as("a pipelined lock blocks other writers").isTrue();
    region.applyWrites();
    assertThat(isWritten("a")).isTrue();
    assertThat(second.get().getErrors(0).getLocked().getLockVersion()).isEqualTo(10);
  }

  @Test
  void lostPipelinedLockIsAmendedWithoutAConflict() {
    region.inMemory = new PessimisticLockTable.Limits(0, 0, true);
    region.failOver();
    region.kv.holdWrites();
    var txn = region.txn(10).locks("a");
    region.kv.regainLeadership();
    region.applyWrites();
    assertThat(region.lockOn("a")).isNull();
    txn.putLocked("a", "1").prewrites().commitsAt(30, "a");
  }

  @Test
  void allLocksArePersistedWhenInMemoryLocksAreDisabled() {
    region.inMemory = new PessimisticLockTable.Limits(0, 0, false);
    region.failOver();
    region.txn(10).locks("a");
    assertThat(isWritten("a")).isTrue();
  }
}
