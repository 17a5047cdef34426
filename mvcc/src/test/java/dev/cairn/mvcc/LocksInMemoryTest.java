package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.mvcc.flow.PessimisticLocks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// In-memory pessimistic locks, which behave like persisted ones but may be lost.
final class LocksInMemoryTest {
  private final OneRegion region = new OneRegion();

  private boolean isWritten(String key) {
    return region.writtenLockOn(key) != null;
  }

  @Test
  void aLockThatOnlyKeepsOthersAwayIsNotWritten() {
    region.txn(10).locks("a", "b");
    assertThat(isWritten("a")).isFalse();
    assertThat(region.txn(20).lockRefusal("a")).isEqualTo("locked by 10");
    assertThat(region.txn(20).put("b", "1").prewriteRefusal()).isEqualTo("locked by 10");
    region.txn(10).unlocks(10, "a", "b");
    region.txn(20).locks("a", "b");
  }

  @Test
  void itIsKeptAliveAndRenewedWhereItIs() {
    var txn = region.txn(10).locks("a").forUpdate(15).locks("a");
    assertThat(txn.beat("a", 5_000)).isEqualTo("5000 ms");
    assertThat(txn.status("a", ask -> ask.setCallerStartTs(20)).getLockTtl()).isEqualTo(5_000);
    assertThat(region.heldOn("a").forUpdateTs()).isEqualTo(15);
    assertThat(isWritten("a")).isFalse();
  }

  @Test
  void theRealLockTakesItsPlace() {
    region.txn(10).locks("a").putLocked("a", "1").prewrites().commitsAt(20);
    assertThat(region.lockOn("a")).isNull();
    region.txn(30).locks("a").inOnePhase().putLocked("a", "2").prewrites();
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.transactions.pessimistic().bytes()).isZero();
  }

  @Test
  void whatItsTransactionBecameIsCarriedOutThere() {
    region.txn(10).locks("a", "b", "c");
    assertThat(region.txn(10).resolve(20, "a")).isEmpty();
    assertThat(region.txn(10).resolve(0, "b")).isEmpty();
    region.txn(10).rollsBack("c");
    assertThat(List.of("a", "b", "c")).allMatch(key -> region.lockOn(key) == null);
    assertThat(region.historyOf("c")).startsWith("10 ROLLBACK");
  }

  @Test
  void itIsLostWithTheLeaderAndDoneWithoutIfNobodyCameBetween() {
    var txn = region.txn(10).locks("a", "b");
    region.failsOver();
    assertThat(region.lockOn("a")).isNull();
    txn.putLocked("a", "1").prewrites().commitsAt(30, "a");
    region.txn(20).prewrites("b", "2").commitsAt(25);
    assertThat(region.txn(10).forUpdate(10).putLocked("b", "1").prewriteRefusal())
        .isEqualTo("PessimisticLockNotFound");
  }

  @Test
  void whatWasLockedInAnEarlierTermIsVoidEvenIfTheLeaderComesBack() {
    region.txn(10).locks("a");
    region.kv.leadershipComesBack();
    assertThat(region.lockOn("a")).isNull();
    region.txn(20).locks("a");
    assertThat(region.heldOn("a").startTs()).isEqualTo(20);
  }

  @Test
  void itIsWrittenBeforeAPlannedChange() {
    region.txn(10).locks("a", "b").unlocks(10, "b");
    var changes = new AtomicInteger();
    region.transactions.beforeChange(1, changes::incrementAndGet);
    region.thread.settle();
    assertThat(changes).hasValue(1);
    assertThat(isWritten("a")).isTrue();
    assertThat(isWritten("b")).isFalse();
    assertThat(region.transactions.pessimistic().bytes()).isZero();
    // Locks acquired in the meantime are not lost either.
    region.txn(20).locks("c");
    assertThat(isWritten("c")).isTrue();
    region.failsOver();
    assertThat(region.txn(30).lockRefusal("a")).isEqualTo("locked by 10");
    region.txn(10).unlocks(10, "a");
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void ifTheChangeDoesNotComeLocksAreKeptInMemoryAgain() {
    region.txn(10).locks("a");
    region.transactions.beforeChange(1, () -> {});
    region.pass(Duration.ofSeconds(1));
    region.txn(10).locks("b");
    assertThat(isWritten("b")).isFalse();
    // This lock stays in the engine.
    region.txn(10).forUpdate(15).locks("a");
    assertThat(isWritten("a")).isTrue();
    assertThat(region.heldOn("a").forUpdateTs()).isEqualTo(15);
  }

  @Test
  void theyTakeNoMoreMemoryThanTheyMay() {
    region.inMemory = new PessimisticLocks.Limits(600, 10_000, false);
    region.failsOver();
    region.txn(10).locks("a").locks("b").locks("c");
    assertThat(isWritten("b")).isFalse();
    assertThat(isWritten("c")).isTrue();
    assertThat(region.transactions.pessimistic().bytes()).isBetween(500L, 600L);
    region.transactions.pessimistic().keepOnly(List.of(region.kv.view()));
    assertThat(region.lockOn("a")).isNotNull();
    region.transactions.pessimistic().keepOnly(List.of());
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.transactions.pessimistic().bytes()).isZero();
  }

  @Test
  void whereThereIsNoRoomTheyAreTakenOnceTheyAreOnTheirWayIntoTheLog() {
    region.inMemory = new PessimisticLocks.Limits(0, 0, true);
    region.failsOver();
    region.kv.holdWrites();
    region.txn(10).locks("a");
    var second = region.txn(20).lockForUpdate(lock -> lock.setWaitTimeout(-1), "a");
    assertThat(isWritten("a")).isFalse();
    assertThat(second.isAwaited()).as("a pipelined lock blocks other writers").isTrue();
    region.applyWrites();
    assertThat(isWritten("a")).isTrue();
    assertThat(second.get().getErrors(0).getLocked().getLockVersion()).isEqualTo(10);
  }

  @Test
  void aLockThatWasLostOnItsWayIsDoneWithoutIfNobodyCameBetween() {
    region.inMemory = new PessimisticLocks.Limits(0, 0, true);
    region.failsOver();
    region.kv.holdWrites();
    var txn = region.txn(10).locks("a");
    region.kv.leadershipComesBack();
    region.applyWrites();
    assertThat(region.lockOn("a")).isNull();
    txn.putLocked("a", "1").prewrites().commitsAt(30, "a");
  }

  @Test
  void theyAreAllWrittenIfNoneMayBeInMemory() {
    region.inMemory = new PessimisticLocks.Limits(0, 0, false);
    region.failsOver();
    region.txn(10).locks("a");
    assertThat(isWritten("a")).isTrue();
  }
}
