package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.command.FlashbackWrite;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Requests without `disk_full_opt` on an almost full disk. `a` and `b` are committed, and
/// transaction 10 has prewritten `x` and `y`.
final class AlmostFullDiskTest {
  private final SingleRegionStore region = new SingleRegionStore();
  private final TestTxn prewritten;

  AlmostFullDiskTest() {
    region.txn(1).prewrites("a", "1", "b", "2").commitsAt(2);
    prewritten = region.txn(10).prewrites("x", "1", "y", "2");
    region.kv.diskUsage = DiskUsage.ALMOST_FULL;
  }

  @Test
  void writingAValueIsRefused() {
    for (var txn :
        List.of(
            region.txn(20).put("c", "1"),
            region.txn(20).insert("c", "1"),
            region.txn(20).inOnePhase().put("c", "1"),
            region.txn(20).delete("a").put("c", "1"))) {
      assertThat(txn.sendPrewrite().regionError()).isInstanceOf(RegionError.DiskFull.class);
    }
    assertThat(region.lockOn("a")).isNull();
    var flashback = new FlashbackWrite(List.of(SingleRegionStore.stored("a")), 2, 30, 31);
    assertThat(region.send(flashback).regionError()).isInstanceOf(RegionError.DiskFull.class);
  }

  @Test
  void deletesCommitInOneAndInTwoPhases() {
    region.txn(20).delete("a").lock("c").mustNotExist("d").prewrites();
    region.txn(20).commitsAt(21, "a", "c");
    assertThat(region.txn(22).inOnePhase().delete("b").prewrite().getOnePcCommitTs()).isPositive();
    region.readAt(30).findsNothing("a").findsNothing("b");
  }

  @Test
  void aPipelinedTransactionFlushesDeletes() {
    region.txn(20).delete("a").flushes(1).commitsAt(21, "a");
    region.readAt(30).findsNothing("a");
  }

  @Test
  void pessimisticLocksAreWrittenToTheLog() {
    region.txn(20).locks("a");
    var isProposed = new AtomicBoolean();
    region.transactions.persistLocksBefore(1, () -> isProposed.set(true));
    region.thread.runReady();
    assertThat(isProposed).isTrue();
    region.txn(21).locks("b");
    assertThat(region.writtenLockOn("a")).isNotNull();
    assertThat(region.writtenLockOn("b")).isNotNull();
  }

  @Test
  void aPrewrittenTransactionIsKeptAliveAndCommitted() {
    assertThat(prewritten.heartbeat("x", 60_000)).isEqualTo("60000 ms");
    prewritten.commitsAt(11, "x");
    assertThat(prewritten.resolve(11, "y")).isEmpty();
    region.readAt(20).finds("x", "1").finds("y", "2");
  }

  @Test
  void aPrewrittenTransactionIsRolledBack() {
    prewritten.rollsBack("x");
    assertThat(prewritten.resolve(0, "y")).isEmpty();
    region.readAt(20).findsNothing("x").findsNothing("y");
  }

  @Test
  void expiredAndMissingLocksAreRolledBack() {
    var _ = prewritten.status("x", check -> check.setCurrentTs(Timestamps.ofMillis(3_600_000)));
    assertThat(region.historyOf("x")).isEqualTo("10 ROLLBACK!");
    assertThat(prewritten.cleanUp("y", 0)).isEqualTo("rolled back");
    assertThat(prewritten.secondaries("z").getLocksList()).isEmpty();
    assertThat(region.historyOf("z")).isEqualTo("10 ROLLBACK!");
  }
}
