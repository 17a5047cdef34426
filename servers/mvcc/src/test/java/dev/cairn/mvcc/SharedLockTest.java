package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.mvcc.command.TxnDecisions;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticLockWakeUpMode;
import kvproto.kvrpcpb.ResolveLockResponse;
import org.junit.jupiter.api.Test;

/// Shared pessimistic locks.
final class SharedLockTest {
  private final SingleRegionStore region = new SingleRegionStore();

  private static String describe(PendingResponse<PessimisticLockResponse> response) {
    return TestTxn.describe(response.get().getErrorsList());
  }

  private static PendingResponse<PessimisticLockResponse> awaitExclusive(TestTxn txn, String key) {
    return txn.lockForUpdate(lock -> lock.setWaitTimeout(0), key);
  }

  private List<Long> holders(String key) {
    return region.requireLock(key).holders().stream().map(Lock::startTs).toList();
  }

  @Test
  void holdersBlockWritersButNotReadersOrEachOther() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    region.txn(11).shares("a").keepShared("a").prewrites();
    region.txn(10).shares("a");
    region.readAt(30).finds("a", "1");
    var locked = region.txn(20).put("a", "2").prewrite().getErrors(0).getLocked();
    assertThat(locked.getLockType()).isEqualTo(Op.SharedLock);
    assertThat(locked.getPrimaryLock()).isEqualTo(TestTxn.bytes("primary of 10"));
    assertThat(locked.getSharedLockInfosList())
        .map(LockInfo::getLockType)
        .containsExactly(Op.PessimisticLock, Op.Lock);
    assertThat(region.txn(20).lockError("a")).isEqualTo("shared by [10, 11]");
  }

  @Test
  void holdersCommitInAnyOrder() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    var first = region.txn(10).shares("a");
    region.txn(11).shares("a").keepShared("a").prewrites().commitsAt(30);
    first.keepShared("a").prewrites().prewrites().commitsAt(20).commitsAt(20);
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.historyOf("a")).isEqualTo("30 LOCK of 11, 20 LOCK of 10, 6 PUT of 5");
    region.readAt(40).finds("a", "1");
  }

  @Test
  void exclusiveRequestWaitsForAllHoldersAndKeepsNewOnesOut() {
    var first = region.txn(10).shares("a");
    var second = region.txn(11).shares("a");
    var writer = awaitExclusive(region.txn(20), "a");
    var late = region.txn(30).lockShared(0, "a");
    assertThat(region.toldLookout).containsExactly("20→10", "20→11", "30→10", "30→11");
    first.forUpdate(25).shares("a").unlocks(25, "a");
    assertThat(writer.isPending()).isTrue();
    second.unlocks(11, "a");
    assertThat(describe(writer)).isEmpty();
    assertThat(late.isPending()).isTrue();
    region.txn(20).unlocks(20, "a");
    assertThat(describe(late)).isEmpty();
    assertThat(region.transactions.lockWaits()).isEmpty();
  }

  @Test
  void waitTimesOutWithTheHolders() {
    region.txn(10).shares("b");
    var writer = region.txn(20).lockForUpdate(lock -> lock.setWaitTimeout(0), "a", "b");
    region.advance(Duration.ofSeconds(1));
    assertThat(describe(writer)).isEqualTo("shared by [10]");
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void deadlockThroughAnyHolderIsDetected() {
    region.txn(10).shares("a");
    var holder = region.txn(11).shares("a");
    var writer = region.txn(20).locks("b");
    var waiting = holder.lockShared(0, "b");
    assertThat(describe(awaitExclusive(writer, "a"))).isEqualTo("deadlock 11→20 20→11");
    assertThat(waiting.isPending()).isTrue();
    // The failed request has left no wait for 10 behind.
    assertThat(region.txn(10).lockShared(0, "b").isPending()).isTrue();
  }

  @Test
  void holderUpgradesOnceTheOthersAreGone() {
    var first = region.txn(10).shares("a");
    var second = region.txn(11).shares("a");
    var upgrade = awaitExclusive(first, "a");
    assertThat(describe(awaitExclusive(second, "a"))).startsWith("deadlock");
    second.rollsBack("a");
    assertThat(describe(upgrade)).isEmpty();
    first.putLocked("a", "1").prewrites().commitsAt(20);
    region.readAt(30).finds("a", "1");
  }

  @Test
  void upgradedHolderCommitsAfterTheOtherHolders() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    // After this many lock-only records, a reader seeks straight to the last change.
    for (long startTs = 10; startTs < 40; startTs += 2) {
      region.txn(startTs).shares("a").keepShared("a").prewrites().commitsAt(startTs + 1);
    }
    var writer = region.txn(50).locks("p").shares("a");
    var other = region.txn(51).shares("a");
    var upgrade = awaitExclusive(writer.forUpdate(52), "a");
    other.keepShared("a").prewrites().commitsAt(5000);
    assertThat(describe(upgrade)).isEmpty();
    var response = writer.putLocked("p", "2").putLocked("a", "2").inOnePhase().prewrite();
    region.readAt(6000).finds("a", "2");
    assertThat(response.getOnePcCommitTs()).isGreaterThan(5000);
  }

  @Test
  void waitingUpgradeFailsIfItsSharedLockIsRemoved() {
    var first = region.txn(10).shares("a");
    region.txn(11).shares("a");
    var upgrade = awaitExclusive(first, "a");
    first.unlocks(10, "a");
    assertThat(describe(upgrade)).isEqualTo("shared lock lost on a");
  }

  @Test
  void holderCannotWriteTheKey() {
    assertThat(region.txn(10).shares("a").putLocked("a", "1").prewriteError())
        .contains("only a shared lock");
  }

  @Test
  void prewriteFallsBackToTwoPhaseCommit() {
    var txn = region.txn(10).locks("p").shares("a").putLocked("p", "1").keepShared("a");
    var response = txn.async("a").inOnePhase().prewrite();
    assertThat(response.getErrorsList()).isEmpty();
    assertThat(response.getOnePcCommitTs()).isZero();
    assertThat(response.getMinCommitTs()).isZero();
    assertThat(region.requireLock("p").isAsyncCommit()).isFalse();
  }

  @Test
  void heartbeatAndStatusCheckConcernOneHolder() {
    region.txn(10).shares("a");
    var txn = region.txn(11).shares("a");
    assertThat(txn.heartbeat("a", 500)).isEqualTo("500 ms");
    assertThat(region.requireLock("a").holders()).map(Lock::ttlMillis).containsExactly(0L, 500L);
    assertThat(region.txn(12).heartbeat("a", 500)).isEqualTo("nothing known of 12");
    assertThat(txn.status("a", check -> check.setCurrentTs(12)).getLockTtl()).isEqualTo(500);
    txn.status("a", check -> check.setCurrentTs(Long.MAX_VALUE));
    assertThat(holders("a")).containsExactly(10L);
  }

  @Test
  void oneResolutionDecidesSeveralHolders() {
    for (long startTs = 10; startTs <= 13; startTs++) {
      region.txn(startTs).shares("a").keepShared("a").prewrites();
    }
    var response = new PendingResponse<ResolveLockResponse>();
    new RegionLockResolver(region.kv, region.transactions)
        .resolve(
            SingleRegionStore.CONTEXT,
            Map.of(11L, 20L, 13L, 0L),
            new TxnDecisions(TxnDecisions.Trust.VERIFIED),
            response::complete);
    region.thread.runReady();
    assertThat(response.get().hasError()).isFalse();
    assertThat(holders("a")).containsExactly(10L, 12L);
    assertThat(region.historyOf("a")).isEqualTo("20 LOCK of 11, 13 ROLLBACK");
  }

  @Test
  void holdersAndShrinkOnlySurviveALeaderChange() {
    region.txn(10).shares("a");
    assertThat(region.txn(20).lockError("a")).isEqualTo("shared by [10]");
    region.failOver();
    assertThat(region.txn(30).shareError("a")).isEqualTo("shared by [10]");
  }

  @Test
  void invalidRequestsAreRefused() {
    assertThat(region.txn(10).primary("a").shareError("a")).contains("primary key");
    assertThat(region.txn(10).forUpdate(10).keepShared("a").prewriteError())
        .contains("primary key");
    var txn = region.txn(10).primary("p");
    var mixed =
        txn.lockForUpdate(
            lock -> lock.getMutationsBuilder(0).setOp(Op.SharedPessimisticLock), "a", "b");
    assertThat(describe(mixed)).contains("mixed");
    var forced =
        txn.lockForUpdate(
            lock ->
                lock.setWakeUpMode(PessimisticLockWakeUpMode.WakeUpModeForceLock)
                    .getMutationsBuilder(0)
                    .setOp(Op.SharedPessimisticLock),
            "a");
    assertThat(describe(forced)).contains("force-lock");
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void truncatedRecordIsRejected() {
    region.txn(10).shares("a");
    region.txn(11).shares("a");
    byte[] record = region.requireLock("a").encode();
    for (int length = 0; length < record.length; length++) {
      byte[] part = Arrays.copyOf(record, length);
      assertThatThrownBy(() -> Lock.decode(SingleRegionStore.stored("a"), part))
          .isInstanceOf(RecordException.class);
    }
  }
}
