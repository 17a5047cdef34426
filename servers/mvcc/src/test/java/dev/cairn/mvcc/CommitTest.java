package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.command.ResolveLock;
import dev.cairn.mvcc.command.TxnDecisions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import kvproto.kvrpcpb.ResolveLockResponse;
import org.junit.jupiter.api.Test;

/// Commit, rollback, cleanup and lock resolution.
final class CommitTest {
  private final SingleRegionStore region = new SingleRegionStore();

  @Test
  void writeIsVisibleFromItsCommitTs() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.readAt(19).findsNothing("a");
    region.readAt(20).finds("a", "1");
    assertThat(region.historyOf("a")).isEqualTo("20 PUT of 10");
  }

  @Test
  void commitWithoutPrewriteFails() {
    assertThat(region.txn(10).commit(20, "a")).isEqualTo("no lock on a");
    region.txn(5).prewrites("a", "1");
    assertThat(region.txn(10).commit(20, "a")).isEqualTo("no lock on a");
  }

  @Test
  void aCommitAfterTheRollbackIsRefused() {
    var txn = region.txn(10).prewrites("a", "1").rollsBack();
    assertThat(txn.commit(20)).isEqualTo("no lock on a");
    region.readAt(30).findsNothing("a");
  }

  @Test
  void aRollbackAfterTheCommitIsRefused() {
    var txn = region.txn(10).prewrites("a", "1").commitsAt(20);
    assertThat(txn.rollBack()).isEqualTo("Committed");
    assertThat(txn.resolve(0, "a")).isEqualTo("Committed");
    assertThat(txn.cleanUp("a", 0)).isEqualTo("committed at 20");
    region.readAt(30).finds("a", "1");
  }

  @Test
  void allKeysAreCommittedOrNone() {
    region.txn(10).prewrites("a", "1");
    assertThat(region.txn(10).commit(20, "a", "b")).isEqualTo("no lock on b");
    assertThat(region.requireLock("a").startTs()).isEqualTo(10);
  }

  @Test
  void commitBelowMinCommitTsFails() {
    var txn = region.txn(10).with(one -> one.setMinCommitTs(30)).prewrites("a", "1");
    assertThat(txn.commit(29)).isEqualTo("not before 30");
    txn.commitsAt(30);
  }

  @Test
  void commitTsMustExceedStartTs() {
    var txn = region.txn(10).prewrites("a", "1");
    assertThat(txn.commit(10)).contains("greater than start_ts 10");
    assertThat(txn.resolve(9, "a")).contains("greater than start_ts 10");
    assertThat(region.requireLock("a").startTs()).isEqualTo(10);
  }

  @Test
  void commitReleasesAPessimisticLockWithoutWriting() {
    region.txn(10).locks("a").commitsAt(20, "a");
    assertThat(region.lockOn("a")).isNull();
    assertThat(region.historyOf("a")).isEmpty();
  }

  @Test
  void consecutiveRollbacksAreCollapsed() {
    region.txn(1).primary("p").prewrites("a", "1").rollsBack();
    region.txn(2).primary("p").prewrites("a", "1").rollsBack();
    region.txn(3).rollsBack("a");
    assertThat(region.historyOf("a")).isEqualTo("3 ROLLBACK");
    assertThat(region.txn(1).put("a", "1").prewriteError()).contains("conflict with 3@3");
  }

  @Test
  void protectedRollbacksAreNotCollapsed() {
    region.txn(1).prewrites("a", "1").rollsBack();
    assertThat(region.txn(2).cleanUp("a", 0)).isEqualTo("rolled back");
    region.txn(3).rollsBack("a");
    region.txn(4).rollsBack("a");
    assertThat(region.historyOf("a")).isEqualTo("4 ROLLBACK, 2 ROLLBACK!, 1 ROLLBACK!");
  }

  @Test
  void overlappedRollbackIsMarkedWithAGcFence() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(30).lock("a").prewrites().commitsAt(35);
    region.txn(40).prewrites("a", "2").commitsAt(50);
    assertThat(region.txn(20).cleanUp("a", 0)).isEqualTo("rolled back");
    assertThat(region.historyOf("a")).isEqualTo("50 PUT of 40, 35 LOCK of 30, 20 PUT of 10+R|50");
    assertThat(region.txn(50).cleanUp("a", 0)).isEqualTo("rolled back");
    assertThat(region.historyOf("a")).startsWith("50 PUT of 40+R|0");
    region.readAt(60).finds("a", "2");
    region.readAt(30).finds("a", "1");
    assertThat(region.txn(50).put("a", "3").prewriteError()).startsWith("SelfRolledBack");
  }

  @Test
  void unprotectedRollbackLeavesTheOverlappedWriteUnchanged() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(20).rollsBack("a");
    assertThat(region.historyOf("a")).isEqualTo("20 PUT of 10");
  }

  @Test
  void asyncCommitLockRecordsARollbackItMayOverlap() {
    region.txn(10).async().prewrites("a", "1");
    long bound = region.requireLock("a").minCommitTs();
    assertThat(region.txn(bound).cleanUp("a", 0)).isEqualTo("rolled back");
    assertThat(region.requireLock("a").rollbacks()).containsExactly(bound);
    region.txn(10).commitsAt(bound, "a");
    assertThat(region.historyOf("a")).isEqualTo(bound + " PUT of 10+R");
    assertThat(region.txn(bound).put("a", "2").prewriteError()).startsWith("SelfRolledBack");
  }

  @Test
  void onlyAnExpiredTransactionIsCleanedUp() {
    long start = Timestamps.ofMillis(1_000);
    region.txn(start).with(one -> one.setLockTtl(100)).prewrites("a", "1");
    assertThat(region.txn(start).cleanUp("a", Timestamps.ofMillis(1_100)))
        .isEqualTo("locked by " + start);
    assertThat(region.txn(start).cleanUp("a", Timestamps.ofMillis(1_101))).isEqualTo("rolled back");
    assertThat(region.txn(start).cleanUp("a", 0)).isEqualTo("rolled back");
  }

  @Test
  void heartbeatOnlyExtendsTheTtl() {
    region.txn(10).with(one -> one.setLockTtl(100)).prewrites("a", "1");
    assertThat(region.txn(10).heartbeat("a", 200)).isEqualTo("200 ms");
    assertThat(region.txn(10).heartbeat("a", 150)).isEqualTo("200 ms");
    assertThat(region.txn(11).heartbeat("a", 150)).isEqualTo("nothing known of 11");
    region.txn(10).rollsBack("a");
    assertThat(region.txn(10).heartbeat("a", 300)).isEqualTo("nothing known of 10");
  }

  @Test
  void resolveLockAppliesTheStatusAndIsIdempotent() {
    region.txn(10).prewrites("a", "1", "b", "1");
    assertThat(region.txn(10).resolve(20, "a", "b")).isEmpty();
    assertThat(region.txn(10).resolve(20, "a", "b")).isEmpty();
    region.readAt(20).finds("a", "1").finds("b", "1");
    region.txn(30).prewrites("a", "2");
    assertThat(region.txn(30).resolve(0, "a")).isEmpty();
    assertThat(region.txn(30).resolve(0, "a")).isEmpty();
    region.readAt(40).finds("a", "1");
  }

  @Test
  void wholeRegionIsResolvedInBatches() {
    for (int i = 0; i < 600; i++) {
      region.txn(10 + i % 3).prewrites("key" + i, "1");
    }
    var response = new PendingResponse<ResolveLockResponse>();
    new RegionLockResolver(region.kv, region.transactions)
        .resolve(
            SingleRegionStore.CONTEXT,
            Map.of(10L, 20L, 11L, 0L),
            new TxnDecisions(TxnDecisions.Trust.VERIFIED),
            response::complete);
    region.thread.runReady();
    assertThat(response.get().hasError()).isFalse();
    // One third committed, one third rolled back, one third still running.
    var left = region.readAt(30).scan();
    assertThat(Pattern.compile("=1").matcher(left).results()).hasSize(200);
    assertThat(Pattern.compile("=locked by 12").matcher(left).results()).hasSize(200);
  }

  @Test
  void locksReplacedSinceTheScanAreNotResolved() {
    region.txn(10).prewrites("a", "1");
    var late =
        ResolveLock.ofScanned(
            List.of(SingleRegionStore.stored("a")),
            Map.of(5L, 0L, 6L, 7L),
            new TxnDecisions(TxnDecisions.Trust.VERIFIED));
    assertThat(region.send(late).get().hasError()).isFalse();
    assertThat(region.requireLock("a").startTs()).isEqualTo(10);
  }
}
