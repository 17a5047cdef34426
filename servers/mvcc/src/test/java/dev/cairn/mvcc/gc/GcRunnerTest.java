package dev.cairn.mvcc.gc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class GcRunnerTest {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  private final ManualLoop loop = new ManualLoop();
  @AutoClose private final GcTestRegion region = new GcTestRegion();
  private long safePoint = 100;
  private Map<Integer, Long> keyspaces = Map.of();
  private final GcRunner sweep =
      new GcRunner(
          new GcRunner.Dependencies(
              () -> List.of(region),
              region,
              region.follow(new GarbageIndex()),
              INTERVAL,
              () -> CompletableFuture.completedFuture(new GcSafePoints(safePoint, keyspaces)),
              loop,
              () -> FormatLevel.LEVEL_1),
          () -> 1);

  GcRunnerTest() {
    sweep.start();
  }

  /// Runs one round to its end and returns the number of pauses.
  private int round() {
    assertThat(loop.runTimer()).isEqualTo(INTERVAL);
    int pauses = 0;
    while (!loop.timerDelay().equals(INTERVAL)) {
      loop.runTimer();
      pauses++;
    }
    return pauses;
  }

  @Test
  void keepsTheLatestPutAtTheSafePointAndAllNewerVersions() {
    region.put("k", 10, "a");
    region.put("k", 20, "b");
    region.put("k", 100, "c");
    region.put("k", 101, "d");
    region.put("k", 110, "e");
    round();
    assertThat(region.versions()).containsExactly("k@110", "k@101", "k@100");
    assertThat(region.read("k", 100)).isEqualTo("c");
  }

  @Test
  void aKeyspaceWithItsOwnSafePointIsCollectedOnlyUpToIt() {
    String own = "x\0\0\1k";
    String unified = "x\0\0\2k";
    for (String key : List.of(own, unified)) {
      region.put(key, 10, "a");
      region.put(key, 20, "b");
      region.put(key, 110, "c");
    }
    keyspaces = Map.of(1, 15L);
    round();
    assertThat(region.read(own, 15)).isEqualTo("a");
    assertThat(region.read(unified, 15)).isNull();

    keyspaces = Map.of(1, 200L);
    round();
    assertThat(region.read(own, 100)).isNull();
    assertThat(region.read(unified, 100)).isEqualTo("b");
  }

  @Test
  void removesADeleteAndAllOlderVersions() {
    region.put("k", 10, "a");
    region.put("k", 20, "b");
    region.delete("k", 30);
    region.put("other", 40, "stays");
    round();
    assertThat(region.versions()).containsExactly("other@40");
  }

  @Test
  void keepsADeleteAfterTheSafePointAndTheVersionBeforeIt() {
    region.put("k", 10, "a");
    region.delete("k", 101);
    round();
    assertThat(region.versions()).containsExactly("k@101", "k@10");
  }

  @Test
  void removesLockOnlyAndRollbackRecords() {
    region.put("k", 10, "a");
    region.rollback("k", 20);
    region.lockOnly("k", 30);
    region.rollback("only rolled back", 40);
    region.rollback("k", 101);
    round();
    assertThat(region.versions()).containsExactly("k@101", "k@10");
  }

  @Test
  void removesLongValuesWithTheirRecords() {
    region.putLong("k", 10);
    region.putLong("k", 20);
    region.putLong("k", 30);
    region.delete("gone", 50);
    region.putLong("gone", 40);
    round();
    assertThat(region.versions()).containsExactly("k@30");
    assertThat(region.longValues()).isEqualTo(1);
    assertThat(region.read("k", 100)).endsWith("30");
    assertThat(sweep.reclaimed()).isEqualTo(7);
  }

  @Test
  void keepsAnOverlappedWriteWhileItIsVisible() {
    var commit = WriteRecord.of(WriteRecord.Kind.PUT, 9, Key.of("a").bytes());
    region.put("k", 10, commit.withOverlappedRollback(0L));
    region.put("l", 10, commit.withOverlappedRollback(101L));
    region.put("l", 101, "b");
    round();
    assertThat(region.versions()).containsExactly("k@10", "l@101", "l@10");
  }

  @Test
  void removesAWriteRecreatedByALateRollback() {
    var commit = WriteRecord.of(WriteRecord.Kind.PUT, 9, Key.of("a").bytes());
    region.put("k", 10, commit.withOverlappedRollback(20L));
    assertThat(region.read("k", 100)).isNull();
    round();
    assertThat(region.versions()).isEmpty();
  }

  @Test
  void removesADeleteOnlyAfterAllOlderVersions() {
    for (int i = 1; i <= 5_000; i++) {
      region.put("k", i, "v");
    }
    region.delete("k", 5_001);
    safePoint = 6_000;
    region.afterApplying(() -> assertThat(region.read("k", 6_000)).isNull());
    round();
    assertThat(region.versions()).isEmpty();
    assertThat(region.batches()).hasSizeGreaterThan(5);
  }

  @Test
  void scansALargeRegionInBatchesWithPauses() {
    for (int i = 0; i < 10_000; i++) {
      region.put("key-%05d".formatted(i), 10, "v");
      if (i % 4 == 0) {
        region.put("key-%05d".formatted(i), 20, "v");
      }
    }
    assertThat(round()).isBetween(2, 6);
    assertThat(region.versions()).hasSize(10_000).doesNotHaveDuplicates();
    assertThat(region.batches()).allMatch(size -> size <= GcBatch.DELETIONS_MAX + 1);
  }

  @Test
  void scansNothingUntilTheSafePointAdvances() {
    region.put("k", 10, "a");
    round();
    region.put("k", 20, "b");
    round();
    assertThat(region.versions()).hasSize(2);
    safePoint = 101;
    round();
    assertThat(region.versions()).containsExactly("k@20");
  }

  @Test
  void aRegionWithoutGarbageIsNotWoken() {
    region.put("k", 10, "a");
    round();
    assertThat(region.confirmedReads()).isZero();
    assertThat(region.batches()).isEmpty();
  }

  @Test
  void rejectedDeletionsAreLeftToTheNextRound() {
    region.put("k", 10, "a");
    region.put("k", 20, "b");
    region.refuseWith(new RegionError.ServerBusy("test", 1));
    round();
    assertThat(sweep.reclaimed()).isZero();
    region.refuseWith(null);
    safePoint = 101;
    round();
    assertThat(region.versions()).containsExactly("k@20");
  }

  @Test
  void ignoresNonTransactionalRecords() {
    byte[] raw = Key.of("a raw key").bytes();
    region.write(ColumnFamily.WRITE, raw, Key.of("D").bytes());
    region.write(ColumnFamily.WRITE, Key.of("r").bytes(), raw);
    region.put("k", 10, "a");
    region.put("k", 20, "b");
    round();
    assertThat(region.reads().get(ColumnFamily.WRITE, raw)).isNotNull();
    assertThat(region.reads().get(ColumnFamily.WRITE, Key.of("r").bytes())).isNotNull();
    assertThat(region.batches()).containsExactly(1);
  }

  @Test
  void aCorruptRecordStaysUnlessItIsHiddenAndOtherKeysAreCollected() {
    for (var key : List.of("a", "b")) {
      region.write(
          ColumnFamily.WRITE,
          StoredKeys.version(StoredKeys.of(Key.of(key).bytes()), 20),
          new byte[] {'?'});
    }
    region.delete("b", 30);
    region.put("c", 10, "old");
    region.put("c", 20, "new");

    round();

    assertThat(region.versions()).containsExactly("a@20", "c@20");
  }
}
