package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionError;
import org.junit.jupiter.api.Test;

/// Flashback to timestamp 10.
final class FlashbackTest {
  private static final String LONG = "v".repeat(700_000);

  private final SingleRegionStore region = new SingleRegionStore();
  private final Flashback flashback = new Flashback(region.kv, region.transactions);

  private static Flashback.FlashbackRequest request(KeyRange range, long startTs, long commitTs) {
    return new Flashback.FlashbackRequest(range, 10, startTs, commitTs);
  }

  private PendingResponse<String> prepare(long startTs) {
    var response = new PendingResponse<String>();
    flashback.prepare(
        SingleRegionStore.CONTEXT, request(KeyRange.ALL, startTs, 0), response::complete);
    region.thread.runReady();
    return response;
  }

  private PendingResponse<String> restore(KeyRange range, long startTs, long commitTs) {
    var response = new PendingResponse<String>();
    flashback.restore(
        SingleRegionStore.CONTEXT, request(range, startTs, commitTs), response::complete);
    region.thread.runReady();
    return response;
  }

  private void flashBack(long startTs, long commitTs) {
    assertThat(prepare(startTs).get()).isEmpty();
    assertThat(restore(KeyRange.ALL, startTs, commitTs).get()).isEmpty();
  }

  @Test
  void oldValuesAreRestoredAndHistoryStaysReadable() {
    region.txn(5).prewrites("a", "1", "b", LONG, "c", "3", "d", "4").commitsAt(6);
    region.txn(12).put("a", "9").delete("b").put("e", "5").prewrites().commitsAt(13);
    region.txn(14).lock("d").prewrites().commitsAt(15);
    flashBack(20, 21);
    region.readAt(30).finds("a", "1").finds("b", LONG).finds("c", "3").finds("d", "4");
    region.readAt(30).findsNothing("e");
    region.readAt(20).finds("a", "9").findsNothing("b").finds("e", "5");
    assertThat(region.historyOf("c")).isEqualTo("6 PUT of 5");
  }

  @Test
  void allHoldersOfASharedLockAreRolledBack() {
    var prewritten = region.txn(12).shares("a").keepShared("a").prewrites();
    region.txn(14).shares("a");
    flashBack(20, 21);
    assertThat(region.lockOn("a")).isNull();
    assertThat(prewritten.commit(25)).isEqualTo("no lock on a");
  }

  @Test
  void aLockThatMayBeCommittedAtTheVersionMustBeResolvedFirst() {
    var earlier = region.txn(5).prewrites("a", "1");
    assertThat(prepare(20).get()).contains("still has a lock");
    earlier.commitsAt(6);
    flashBack(20, 21);
    region.readAt(30).finds("a", "1");
  }

  @Test
  void runningTransactionsAreRolledBack() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    var late = region.txn(12).prewrites("a", LONG, "b", "2");
    region.txn(14).locks("c");
    flashBack(20, 21);
    assertThat(region.lockOn("c")).isNull();
    assertThat(late.commit(25)).startsWith("no lock on");
    assertThat(late.prewriteError()).contains("conflict");
    region.readAt(30).finds("a", "1").findsNothing("b");
  }

  @Test
  void flashbackIsIdempotentEvenAfterNewWrites() {
    region.txn(5).prewrites("a", "1").commitsAt(6);
    region.txn(12).prewrites("a", "2").commitsAt(13);
    assertThat(prepare(20).get()).isEmpty();
    flashBack(20, 21);
    region.txn(25).prewrites("a", "3").commitsAt(26);
    assertThat(restore(KeyRange.ALL, 20, 21).get()).isEmpty();
    region.readAt(30).finds("a", "3");
    assertThat(region.historyOf("a"))
        .isEqualTo("26 PUT of 25, 21 PUT of 20, 13 PUT of 12, 6 PUT of 5");
  }

  @Test
  void nothingIsRestoredInARegionThatWasNotPreparedForIt() {
    region.txn(12).prewrites("a", "2").commitsAt(13);
    assertThat(restore(KeyRange.ALL, 20, 21).regionError())
        .isInstanceOf(RegionError.FlashbackNotPrepared.class);
    prepare(22);
    assertThat(restore(KeyRange.ALL, 20, 21).regionError())
        .isInstanceOf(RegionError.FlashbackNotPrepared.class);
    region.readAt(30).finds("a", "2");
  }

  @Test
  void manyKeysAndLargeValuesAreRestoredInBatches() {
    var first = region.txn(5);
    var second = region.txn(12);
    for (int i = 0; i < 600; i++) {
      first.put("k" + i, i < 5 ? LONG : "old");
      second.put("k" + i, "new");
    }
    first.prewrites().commitsAt(6);
    second.prewrites().commitsAt(13);
    flashBack(20, 21);
    for (int i = 0; i < 600; i++) {
      region.readAt(30).finds("k" + i, i < 5 ? LONG : "old");
    }
  }

  @Test
  void onlyKeysInTheRangeAreRestored() {
    region.txn(12).prewrites("a", "1", "b", "1", "c", "1").commitsAt(13);
    prepare(20);
    var range = new KeyRange(SingleRegionStore.stored("b"), SingleRegionStore.stored("c"));
    assertThat(restore(range, 20, 21).get()).isEmpty();
    assertThat(region.readAt(30).scan()).isEqualTo("a=1 c=1");
  }

  @Test
  void timestampsThatAreOutOfOrderAreRefused() {
    assertThat(prepare(10).get()).contains("version (10) < start_ts (10)");
    assertThat(restore(KeyRange.ALL, 20, 20).get()).contains("start_ts (20) < commit_ts (20)");
    region.txn(25).prewrites("a", "1");
  }
}
