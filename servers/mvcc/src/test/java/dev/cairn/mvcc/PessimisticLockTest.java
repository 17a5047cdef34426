package dev.cairn.mvcc;

import static kvproto.kvrpcpb.Assertion.NotExist;
import static kvproto.kvrpcpb.PessimisticLockKeyResultType.LockResultFailed;
import static kvproto.kvrpcpb.PessimisticLockKeyResultType.LockResultLockedWithConflict;
import static kvproto.kvrpcpb.PessimisticLockKeyResultType.LockResultNormal;
import static kvproto.kvrpcpb.PessimisticLockWakeUpMode.WakeUpModeForceLock;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.concurrency.WaiterManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
import org.junit.jupiter.api.Test;

/// Pessimistic locks, lock waits and deadlock detection.
final class PessimisticLockTest {
  private static final String CLIENT_GO = "leader_unknown";

  private final SingleRegionStore region = new SingleRegionStore();

  private static void withWait(PessimisticLockRequest.Builder lock) {
    lock.setWaitTimeout(0);
  }

  private static void forced(PessimisticLockRequest.Builder lock) {
    lock.setWakeUpMode(WakeUpModeForceLock).setWaitTimeout(-1);
  }

  private static String describe(PendingResponse<PessimisticLockResponse> response) {
    return TestTxn.describe(response.get().getErrorsList());
  }

  @Test
  void lockBlocksWritersButNotReaders() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    region.txn(10).locks("a");
    assertThat(region.txn(20).lockError("a")).isEqualTo("locked by 10");
    assertThat(region.txn(20).put("a", "2").prewriteError()).isEqualTo("locked by 10");
    region.readAt(30).finds("a", "1");
  }

  @Test
  void allKeysAreLockedOrNone() {
    region.txn(10).locks("b");
    assertThat(region.txn(20).lockError("a", "b", "c")).isEqualTo("locked by 10");
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void valuesAreReturnedOnRequest() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    region.txn(7).lock("a").prewrites().commitsAt(8);
    var values = region.txn(10).lockForUpdate(lock -> lock.setReturnValues(true), "a", "b").get();
    assertThat(values.getValuesList()).containsExactly(TestTxn.bytes("1"), TestTxn.bytes(""));
    assertThat(values.getNotFoundsList()).containsExactly(false, true);
    var existence =
        region.txn(10).lockForUpdate(lock -> lock.setCheckExistence(true), "a", "b").get();
    assertThat(existence.getValuesList()).isEmpty();
    assertThat(existence.getNotFoundsList()).containsExactly(false, true);
    assertThat(region.txn(10).lockForUpdate(lock -> {}, "a").get().getNotFoundsList()).isEmpty();
  }

  @Test
  void returningValuesUpdatesMaxTs() {
    region.txn(10).forUpdate(50).lockForUpdate(lock -> lock.setReturnValues(true), "a");
    assertThat(region.txn(20).inOnePhase().put("b", "1").prewrite().getOnePcCommitTs())
        .isEqualTo(51);
  }

  @Test
  void aCommitAfterForUpdateIsAConflict() {
    region.txn(15).prewrites("a", "1").commitsAt(20);
    assertThat(region.txn(10).lockError("a")).isEqualTo("PessimisticRetry conflict with 15@20");
    region.txn(10).forUpdate(20).locks("a");
  }

  @Test
  void rolledBackTransactionCannotLock() {
    region.txn(10).rollsBack("a");
    assertThat(region.txn(10).lockError("a")).isEqualTo("PessimisticLockRolledBack");
    region.txn(15).prewrites("a", "1").commitsAt(20);
    assertThat(region.txn(10).forUpdate(25).lockError("a")).isEqualTo("PessimisticLockRolledBack");
  }

  @Test
  void aKeyThatMustNotExistIsNotLockedIfItDoes() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    var txn = region.txn(10);
    assertThat(describe(txn.lockForUpdate(PessimisticLockTest::assertNotExist, "a")))
        .isEqualTo("a exists");
    assertThat(region.lockOn("a")).isNull();
    assertThat(describe(txn.lockForUpdate(PessimisticLockTest::assertNotExist, "b"))).isEmpty();
    // Also when the key is already locked.
    txn.locks("a");
    assertThat(describe(txn.lockForUpdate(PessimisticLockTest::assertNotExist, "a")))
        .isEqualTo("a exists");
  }

  private static void assertNotExist(PessimisticLockRequest.Builder lock) {
    lock.getMutationsBuilder(0).setAssertion(NotExist);
  }

  @Test
  void lockOnlyIfExistsSkipsMissingKeys() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    var txn = region.txn(10);
    txn.lockForUpdate(lock -> lock.setLockOnlyIfExists(true).setReturnValues(true), "a", "b");
    assertThat(region.lockOn("a")).isNotNull();
    assertThat(region.lockOn("b")).isNull();
    assertThat(describe(txn.lockForUpdate(lock -> lock.setLockOnlyIfExists(true), "b")))
        .contains("values");
  }

  @Test
  void forceLockSucceedsAndReportsTheConflict() {
    region.txn(15).prewrites("a", "1").commitsAt(20);
    var txn = region.txn(10);
    var result = txn.lockForUpdate(PessimisticLockTest::forced, "a").get().getResults(0);
    assertThat(result.getType()).isEqualTo(LockResultLockedWithConflict);
    assertThat(result.getLockedWithConflictTs()).isEqualTo(20);
    assertThat(result.getValue()).isEqualTo(TestTxn.bytes("1"));
    assertThat(result.getExistence()).isTrue();
    assertThat(region.requireLock("a").forUpdateTs()).isEqualTo(20);
    // A duplicate reports the conflict again; a higher for_update_ts has none.
    result = txn.lockForUpdate(PessimisticLockTest::forced, "a").get().getResults(0);
    assertThat(result.getLockedWithConflictTs()).isEqualTo(20);
    result = txn.forUpdate(30).lockForUpdate(PessimisticLockTest::forced, "a").get().getResults(0);
    assertThat(result.getType()).isEqualTo(LockResultNormal);
    assertThat(region.requireLock("a").forUpdateTs()).isEqualTo(30);
  }

  @Test
  void forceLockStillReportsOtherErrors() {
    region.txn(15).prewrites("a", "1").commitsAt(20);
    var txn = region.txn(10);
    var insert =
        txn.lockForUpdate(
            lock -> {
              forced(lock);
              assertNotExist(lock);
            },
            "a");
    assertThat(describe(insert)).isEqualTo("PessimisticRetry conflict with 15@20");
    assertThat(insert.get().getResults(0).getType()).isEqualTo(LockResultFailed);
    region.txn(30).delete("a").prewrites().commitsAt(40);
    var missing =
        txn.lockForUpdate(
            lock -> {
              forced(lock);
              lock.setLockOnlyIfExists(true).setReturnValues(true);
            },
            "a");
    assertThat(describe(missing)).isEqualTo("PessimisticRetry conflict with 30@40");
    assertThat(describe(txn.lockForUpdate(PessimisticLockTest::forced, "a", "b")))
        .contains("single");
  }

  @Test
  void anotherRequestForTheSameLockRenewsItAndMayNameAnotherPrimary() {
    region.txn(10).primary("a").locks("b");
    region.txn(10).primary("a").forUpdate(9).locks("b");
    assertThat(region.requireLock("b").forUpdateTs()).isEqualTo(10);
    region.txn(10).primary("c").forUpdate(20).locks("b");
    assertThat(region.requireLock("b").forUpdateTs()).isEqualTo(20);
    assertThat(region.requireLock("b").primary()).hasToString("c");
  }

  @Test
  void pessimisticRollbackSkipsAReacquiredLock() {
    var txn = region.txn(10).locks("a", "b");
    txn.forUpdate(20).locks("b");
    txn.unlocks(15, "a", "b", "c").unlocks(15, "a");
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.lockOn("b")).isNotNull();
    region.txn(11).unlocks(99, "b");
    assertThat(region.lockOn("b")).isNotNull();
    assertThat(region.historyOf("a")).isEmpty();
    txn.putLocked("b", "1").prewrites().unlocks(99, "b");
    assertThat(region.lockOn("b")).isNotNull();
  }

  @Test
  void waiterAcquiresTheLockOnRelease() {
    region.txn(10).locks("a");
    var waiting = region.txn(20).lockForUpdate(PessimisticLockTest::withWait, "a");
    assertThat(waiting.isPending()).isTrue();
    assertThat(region.transactions.lockWaits())
        .containsExactly(
            new WaiterManager.Edge(20, 10, SingleRegionStore.stored("a"), false, ByteString.EMPTY));
    region.txn(10).unlocks(10, "a");
    assertThat(describe(waiting)).isEmpty();
    assertThat(region.requireLock("a").startTs()).isEqualTo(20);
    assertThat(region.transactions.lockWaits()).isEmpty();
  }

  @Test
  void waiterGetsAWriteConflictAfterACommit() {
    region.txn(10).locks("a").putLocked("a", "1").prewrites();
    var waiting = region.txn(20).lockForUpdate(PessimisticLockTest::withWait, "a");
    region.txn(10).commitsAt(30, "a");
    assertThat(describe(waiting)).isEqualTo("PessimisticRetry conflict with 10@30");
  }

  @Test
  void theOldestTransactionIsWokenFirst() {
    region.txn(10).locks("a");
    var order = new ArrayList<Long>();
    var waiting = new ArrayList<PendingResponse<PessimisticLockResponse>>();
    for (long one : List.of(40L, 20L, 30L)) {
      waiting.add(region.txn(one).lockForUpdate(PessimisticLockTest::withWait, "a"));
    }
    for (long holder = 10; order.size() < 3; ) {
      region.txn(holder).unlocks(holder, "a");
      holder = region.requireLock("a").startTs();
      order.add(holder);
    }
    assertThat(order).containsExactly(20L, 30L, 40L);
    assertThat(waiting).noneMatch(PendingResponse::isPending);
  }

  @Test
  void waitTimeoutIsCappedAtOneSecond() {
    region.txn(10).locks("a");
    var brief = region.txn(20).lockForUpdate(lock -> lock.setWaitTimeout(300), "a");
    var usual = region.txn(30).lockForUpdate(PessimisticLockTest::withWait, "a");
    var endless = region.txn(40).lockForUpdate(lock -> lock.setWaitTimeout(50_000), "a");
    region.advance(Duration.ofMillis(299));
    assertThat(brief.isPending()).isTrue();
    region.advance(Duration.ofMillis(1));
    assertThat(describe(brief)).isEqualTo("locked by 10");
    region.advance(Duration.ofMillis(699));
    assertThat(usual.isPending()).isTrue();
    region.advance(Duration.ofMillis(1));
    assertThat(describe(usual)).isEqualTo("locked by 10");
    assertThat(describe(endless)).isEqualTo("locked by 10");
    region.txn(10).unlocks(10, "a");
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void wokenWaiterKeepsItsOriginalDeadline() {
    region.txn(10).locks("a");
    region.txn(20).lockForUpdate(PessimisticLockTest::withWait, "a");
    var second = region.txn(30).lockForUpdate(PessimisticLockTest::withWait, "a");
    region.advance(Duration.ofMillis(600));
    region.txn(10).unlocks(10, "a");
    assertThat(region.requireLock("a").startTs()).isEqualTo(20);
    assertThat(second.isPending()).isTrue();
    region.advance(Duration.ofMillis(400));
    assertThat(describe(second)).isEqualTo("locked by 20");
  }

  @Test
  void deadlockOfTwoIsDetected() {
    region.txn(10).locks("a");
    region.txn(20).locks("b");
    var first = region.txn(10).lockForUpdate(PessimisticLockTest::withWait, "b");
    var second = region.txn(20).lockForUpdate(PessimisticLockTest::withWait, "a");
    assertThat(describe(second)).isEqualTo("deadlock 10→20 20→10");
    var deadlock = second.get().getErrors(0).getDeadlock();
    assertThat(deadlock.getLockTs()).isEqualTo(10);
    assertThat(deadlock.getLockKey()).isEqualTo(TestTxn.bytes("a"));
    assertThat(deadlock.getDeadlockKey()).isEqualTo(TestTxn.bytes("b"));
    assertThat(deadlock.getDeadlockKeyHash())
        .isEqualTo(TxnProtoConverter.keyHash(SingleRegionStore.stored("b")));
    assertThat(first.isPending()).isTrue();
    region.txn(20).unlocks(20, "b");
    assertThat(describe(first)).isEmpty();
  }

  @Test
  void deadlockOfThreeIsDetected() {
    region.txn(10).locks("a");
    region.txn(20).locks("b");
    region.txn(30).locks("c");
    region.txn(10).lockForUpdate(PessimisticLockTest::withWait, "b");
    region.txn(20).lockForUpdate(PessimisticLockTest::withWait, "c");
    var last = region.txn(30).lockForUpdate(PessimisticLockTest::withWait, "a");
    assertThat(describe(last)).isEqualTo("deadlock 10→20 20→30 30→10");
  }

  @Test
  void timedOutWaiterIsInNoCycle() {
    region.txn(10).locks("a");
    region.txn(20).locks("b");
    region.txn(10).lockForUpdate(PessimisticLockTest::withWait, "b");
    region.advance(Duration.ofSeconds(2));
    var second = region.txn(20).lockForUpdate(PessimisticLockTest::withWait, "a");
    assertThat(second.isPending()).isTrue();
  }

  @Test
  void keyHashMatchesTheClients() {
    assertThat(TxnProtoConverter.keyHash(SingleRegionStore.stored("a")))
        .isEqualTo(0xb3454265b6df75e3L);
    assertThat(TxnProtoConverter.keyHash(SingleRegionStore.stored("hello world")))
        .isEqualTo(0x588fb7478bd6b01bL);
  }

  @Test
  void deadlockListenerGetsEveryWaitThatCanDeadlock() {
    region.txn(10).locks("a");
    region.txn(20).lockForUpdate(PessimisticLockTest::withWait, "a");
    region.txn(30).lockForUpdate(lock -> lock.setWaitTimeout(0).setIsFirstLock(true), "a");
    region.txn(10).unlocks(10, "a");
    assertThat(region.toldLookout).containsExactly("20→10", "20 no more");
  }

  @Test
  void crossStoreDeadlockAbortsAnActiveWaiter() {
    region.txn(10).locks("a");
    var waiting = region.txn(20).lockForUpdate(PessimisticLockTest::withWait, "a");
    var here =
        new WaiterManager.Edge(20, 10, SingleRegionStore.stored("a"), false, ByteString.EMPTY);
    var elsewhere =
        new WaiterManager.Edge(10, 20, SingleRegionStore.stored("b"), false, ByteString.EMPTY);
    region.transactions.reject(List.of(elsewhere, here));
    assertThat(waiting.isPending()).isTrue();
    region.transactions.reject(List.of(here, elsewhere));
    assertThat(describe(waiting)).isEqualTo("deadlock 10→20 20→10");
    region.transactions.reject(List.of(here, elsewhere));
    assertThat(region.transactions.lockWaits()).isEmpty();
  }

  @Test
  void pessimisticRollbackWithoutKeysReleasesAllLocks() {
    for (int i = 0; i < 600; i++) {
      region.txn(10 + i % 2).locks("key" + i);
    }
    region.txn(10).primary("key0").forUpdate(20).locks("late").putLocked("key2", "1").prewrites();
    var request = PessimisticRollbackRequest.newBuilder().setStartVersion(10).setForUpdateTs(15);
    var response = new PendingResponse<PessimisticRollbackResponse>();
    new RegionLockResolver(region.kv, region.transactions)
        .pessimisticRollback(SingleRegionStore.CONTEXT, request.build(), response::complete);
    region.thread.runReady();
    assertThat(response.get().getErrorsList()).isEmpty();
    assertThat(region.lockOn("key0")).isNull();
    assertThat(region.lockOn("key598")).isNull();
    assertThat(region.lockOn("key599")).isNotNull();
    // One key was relocked since, and one prewritten.
    assertThat(region.lockOn("late")).isNotNull();
    assertThat(region.lockOn("key2")).isNotNull();
  }

  private PendingResponse<PessimisticLockResponse> queue(long startTs, String... keys) {
    return region.txn(startTs).lockForUpdate(PessimisticLockTest::withWait, keys);
  }

  private PendingResponse<PessimisticLockResponse> queueFairly(long startTs) {
    return region.txn(startTs).lockForUpdate(lock -> lock.setWakeUpMode(WakeUpModeForceLock), "a");
  }

  @Test
  void aCommitWakesOneWaiterAndMoreIfThatDoesNotComeBack() {
    region.txn(10).locks("a").putLocked("a", "1").prewrites();
    var waiting = LongStream.range(20, 28).mapToObj(ts -> queue(ts, "a")).toList();
    region.txn(10).commitsAt(30, "a");
    for (int left : List.of(7, 6, 4, 0)) {
      assertThat(waiting).filteredOn(PendingResponse::isPending).hasSize(left);
      region.advance(Duration.ofMillis(20));
    }
  }

  @Test
  void aWaiterThatCannotTakeTheLockPassesItsTurnOn() {
    region.txn(20).rollsBack("a");
    region.txn(21).locks("a");
    region.txn(22).locks("b");
    var rolledBack = queueFairly(20);
    var blocked = queue(30, "a", "b");
    var last = queue(40, "a");
    region.txn(21).unlocks(21, "a");
    assertThat(describe(rolledBack)).isEqualTo("PessimisticLockRolledBack");
    assertThat(blocked.isPending()).isTrue();
    assertThat(describe(last)).isEmpty();
  }

  @Test
  void aRequestThatArrivesDuringTheCommitDoesNotPassTheWaiters() {
    var holder = region.txn(10).locks("a");
    var waiting = queueFairly(20);
    region.kv.holdWrites();
    holder.inOnePhase().putLocked("a", "1").sendPrewrite();
    var newcomer = queueFairly(30);
    region.applyWrites();
    assertThat(describe(waiting)).isEmpty();
    assertThat(newcomer.isPending()).isTrue();
  }

  @Test
  void aWaiterNearItsTimeoutIsPassedOverAndToldThatTheQueueMoves() {
    region.txn(10).locks("a");
    var late = queueFairly(20);
    region.advance(Duration.ofMillis(900));
    var fresh = queueFairly(30);
    queueFairly(40);
    region.txn(10).unlocks(10, "a");
    assertThat(describe(fresh)).isEmpty();
    region.advance(Duration.ofMillis(100));
    assertThat(describe(late)).isEqualTo("locked by 30");
    assertThat(late.get().getErrors(0).getLocked().getDurationToLastUpdateMs()).isEqualTo(100);
  }

  @Test
  void aRollbackEndsTheWaitOfItsTransaction() {
    region.txn(10).locks("a");
    var gone = queueFairly(20);
    region.txn(20).unlocks(20, "a");
    assertThat(describe(gone)).isEqualTo("locked by 10");
    region.txn(10).unlocks(10, "a");
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void aDeadlockWithTheNextHolderOfALongQueueIsDetected() {
    region.txn(10).locks("a");
    region.txn(39).locks("b");
    var waiting = LongStream.range(20, 40).mapToObj(this::queueFairly).toList();
    region.txn(10).unlocks(10, "a");
    queue(20, "b");
    region.advance(Duration.ofMillis(20));
    assertThat(describe(waiting.getLast())).isEqualTo("deadlock 20→39 39→20");
  }

  @Test
  void aRequestJoinsAMovingQueueWithoutTheLatchUnlessItIsTheHolders() {
    region.txn(10).locks("a");
    List.of(20L, 30L, 40L).forEach(this::queueFairly);
    region.txn(10).unlocks(10, "a");
    assertThat(describe(queueFairly(20))).isEmpty();
    region.kv.holdWrites();
    region.txn(20).forUpdate(20).inOnePhase().putLocked("a", "1").sendPrewrite();
    var joined = queueFairly(25);
    assertThat(region.transactions.pendingCommands()).isEqualTo(1);
    region.applyWrites();
    assertThat(describe(joined)).isEmpty();
  }

  @Test
  void aNewcomerDoesNotTakeTheTurnOfAWaiterThatIsComingBack() {
    region.txn(10).locks("a").putLocked("a", "1").prewrites();
    queue(20, "a");
    queue(21, "a");
    region.txn(10).commitsAt(30, "a");
    assertThat(queue(40, "a").isPending()).isTrue();
    assertThat(
            describe(
                region.txn(20).forUpdate(41).lockForUpdate(PessimisticLockTest::withWait, "a")))
        .isEmpty();
  }

  private PendingResponse<PessimisticLockResponse> queueFrom(
      String source, long startTs, long waitMillis) {
    return region
        .txn(startTs)
        .lockForUpdate(
            lock -> lock.setWaitTimeout(waitMillis).getContextBuilder().setRequestSource(source),
            "a");
  }

  @Test
  void clientGoHasTimeLeftToCheckAHolderThatKeepsTheLock() {
    region.txn(10).locks("a");
    var waiting = queueFrom(CLIENT_GO, 20, 1000);
    region.advance(Duration.ofMillis(800));
    assertThat(describe(waiting)).isEqualTo("locked by 10");
    assertThat(waiting.get().getErrors(0).getLocked().getDurationToLastUpdateMs()).isZero();
  }

  @Test
  void ofLateCallersOfClientGoTheOneWithMostTimeGetsTheLock() {
    region.txn(10).locks("a");
    var atDeadline = queueFrom(CLIENT_GO, 20, 2);
    var late = queueFrom(CLIENT_GO, 30, 100);
    region.txn(10).unlocks(10, "a");
    assertThat(describe(late)).isEmpty();
    assertThat(atDeadline.isPending()).isTrue();
  }

  @Test
  void onlyTheLastWaitOfClientGoForAHotKeyIsShed() {
    region.txn(10).locks("a");
    var last = queueFrom(CLIENT_GO, 50, 1000);
    var withTimeLeft = queueFrom(CLIENT_GO, 51, 5000);
    var tidb = queueFrom("leader_external_Update", 52, 1000);
    var brief = new PendingResponse<PessimisticLockResponse>();
    for (long holder = 10; holder < 20; holder++) {
      queue(holder + 1, "a");
      region.txn(holder).unlocks(holder, "a");
      if (holder == 19) {
        brief = queueFrom(CLIENT_GO, 53, 50);
      }
      region.advance(Duration.ofMillis(100));
    }
    assertThat(describe(brief)).isEqualTo("locked by 20");
    assertIsShed(last);
    assertThat(describe(withTimeLeft)).isEqualTo("locked by 20");
    assertThat(describe(tidb)).isEqualTo("locked by 20");
    assertThat(region.transactions.shedLockWaits()).isEqualTo(1);
  }

  @Test
  void theShortRestOfALongWaitIsShed() {
    region.txn(10).locks("a");
    Consumer<PessimisticLockRequest.Builder> rest =
        lock -> lock.setWaitTimeout(300).getContextBuilder().setRequestSource(CLIENT_GO);
    var afterConflict = region.txn(50).forUpdate(Timestamps.ofMillis(700)).lockForUpdate(rest, "a");
    var afterTimeout =
        region.txn(51).lockForUpdate(rest.andThen(lock -> lock.setLockTtl(21_000)), "a");
    for (long holder = 10; holder < 20; holder++) {
      queue(holder + 1, "a");
      region.txn(holder).unlocks(holder, "a");
      region.advance(Duration.ofMillis(25));
    }
    assertIsShed(afterConflict);
    assertIsShed(afterTimeout);
  }

  /// client-go repeats a request after a Region error, a conflict or a lock, until its deadline.
  private static void assertIsShed(PendingResponse<PessimisticLockResponse> response) {
    var error = response.get().getErrors(0);
    assertThat(error.getRetryable()).contains("lock wait queue is too long");
    assertThat(error.toBuilder().clearRetryable().build().getAllFields()).isEmpty();
  }
}
