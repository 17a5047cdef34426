package dev.cairn.server.ttl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class TtlCheckerTest {
  private static final Duration INTERVAL = Duration.ofMinutes(10);
  private static final ColumnFamily DEFAULT = ColumnFamily.DEFAULT;

  private final ManualLoop loop = new ManualLoop();
  private final ManualClock clock = new ManualClock(0, 100_999);
  private CompletableFuture<Long> pdTime = pdAt(1_000_000);

  private TtlChecker startChecker(FakeTtlRegion region, RawFormat format) {
    var parts =
        new TtlChecker.Dependencies(() -> List.of(region), region, clock, () -> pdTime, loop);
    var sweep = new TtlChecker(parts, format, INTERVAL);
    sweep.start();
    return sweep;
  }

  private static CompletableFuture<Long> pdAt(long seconds) {
    return CompletableFuture.completedFuture(Timestamps.ofMillis(seconds * 1_000));
  }

  private static FakeTtlRegion all(RawFormat format) {
    return new FakeTtlRegion(KeyRange.ALL, format);
  }

  /// Runs one whole round and returns how often it paused.
  private int runRound() {
    assertThat(loop.runTimer()).isEqualTo(INTERVAL);
    int pauses = 0;
    while (loop.hasTimer() && !nextIsARound()) {
      loop.runTimer();
      pauses++;
    }
    return pauses;
  }

  private boolean nextIsARound() {
    return loop.timerDelay().equals(INTERVAL);
  }

  @ParameterizedTest
  @EnumSource(names = {"V1TTL", "V2"})
  void onlyExpiredPairsAreDeleted(RawFormat format) {
    try (var region = all(format)) {
      var sweep = startChecker(region, format);
      region.put(DEFAULT, "r000a", "ended", 100);
      region.put(DEFAULT, "r000b", "not yet", 101);
      region.put(DEFAULT, "r000c", "never", RawFormat.NEVER);
      region.put(DEFAULT, "r000d", "ended long ago", 1);
      runRound();
      assertThat(region.keys(DEFAULT)).containsExactly("r000b", "r000c");
      assertThat(sweep.reclaimed()).isEqualTo(2);
      clock.shiftWallClock(Duration.ofSeconds(1));
      runRound();
      assertThat(region.keys(DEFAULT)).containsExactly("r000c");
      assertThat(sweep.reclaimed()).isEqualTo(3);
      runRound();
      assertThat(region.commands()).hasSize(2);
    }
  }

  @Test
  void allColumnFamiliesAreScannedInApiV1() {
    try (var region = all(RawFormat.V1TTL)) {
      startChecker(region, RawFormat.V1TTL);
      for (var family : List.of(DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE)) {
        region.put(family, "k", "ended", 1);
      }
      runRound();
      for (var family : List.of(DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE)) {
        assertThat(region.keys(family)).isEmpty();
      }
    }
  }

  @Test
  void keysOfOtherModesAreNotTouched() {
    try (var region = all(RawFormat.V2)) {
      startChecker(region, RawFormat.V2);
      for (String key : List.of("a", "q", "r", "s", "x000k")) {
        region.put(DEFAULT, key, "ended, if it were raw", 1);
      }
      region.put(ColumnFamily.WRITE, "r000k", "not raw", 1);
      runRound();
      assertThat(region.keys(DEFAULT)).containsExactly("a", "q", "s", "x000k");
      assertThat(region.keys(ColumnFamily.WRITE)).hasSize(1);
    }
  }

  @Test
  void aRegionOutsideRawModeIsSkipped() {
    var transactions = new KeyRange(Key.of("x"), Key.of("y"));
    try (var region = new FakeTtlRegion(transactions, RawFormat.V2)) {
      assertThat(TtlScanCursor.of(region, RawFormat.V2)).isEmpty();
    }
    try (var region = new FakeTtlRegion(new KeyRange(Key.of("r5"), Key.EMPTY), RawFormat.V2)) {
      assertThat(TtlScanCursor.of(region, RawFormat.V2))
          .extracting(TtlScanCursor::remaining)
          .containsExactly(new KeyRange(Key.of("r5"), Key.of("s")));
    }
  }

  @Test
  void aLargeRegionIsScannedInBatchesWithPauses() {
    try (var region = all(RawFormat.V1TTL)) {
      var sweep = startChecker(region, RawFormat.V1TTL);
      var live = new ArrayList<String>();
      for (int i = 0; i < 5_000; i++) {
        String key = "key-%05d".formatted(i);
        boolean ends = i % 2 == 0;
        region.put(DEFAULT, key, "v", ends ? 50 : 500);
        if (!ends) {
          live.add(key);
        }
      }
      int pauses = runRound();
      assertThat(pauses).isBetween(4, 10);
      assertThat(region.keys(DEFAULT)).isEqualTo(live);
      assertThat(sweep.reclaimed()).isEqualTo(2_500);
      assertThat(region.commands())
          .hasSizeGreaterThanOrEqualTo(10)
          .allMatch(command -> command.keys().size() <= TtlScanBatch.EXPIRED_MAX);
    }
  }

  @Test
  void aPairOverwrittenDuringTheScanIsKept() {
    try (var region = all(RawFormat.V2)) {
      startChecker(region, RawFormat.V2);
      region.put(DEFAULT, "r000k", "ended", 100);
      region.beforeApplying(() -> region.put(DEFAULT, "r000k", "again", 200));
      runRound();
      assertThat(region.commands()).hasSize(1);
      assertThat(region.keys(DEFAULT)).containsExactly("r000k");
    }
  }

  @Test
  void aRejectedDeletionIsLeftToTheNextRound() {
    try (var region = all(RawFormat.V1TTL)) {
      var sweep = startChecker(region, RawFormat.V1TTL);
      region.put(DEFAULT, "k", "ended", 1);
      region.refuseWith(new RegionError.ServerBusy("test", 1));
      runRound();
      assertThat(region.keys(DEFAULT)).hasSize(1);
      assertThat(sweep.reclaimed()).isZero();
      region.refuseWith(null);
      runRound();
      assertThat(region.keys(DEFAULT)).isEmpty();
    }
  }

  @Test
  void aRemovedRegionIsSkipped() {
    try (var region = all(RawFormat.V1TTL)) {
      startChecker(region, RawFormat.V1TTL);
      region.put(DEFAULT, "k", "ended", 1);
      region.remove();
      runRound();
      assertThat(region.commands()).isEmpty();
    }
  }

  @Test
  void nothingIsScheduledWithoutTtl() {
    try (var region = all(RawFormat.V1)) {
      startChecker(region, RawFormat.V1);
      assertThat(loop.hasTimer()).isFalse();
    }
  }

  @Test
  void aStoreWhoseClockIsAheadOfPdDeletesNothingEarly() {
    try (var region = all(RawFormat.V1TTL)) {
      startChecker(region, RawFormat.V1TTL);
      region.put(DEFAULT, "a", "expired", 50);
      region.put(DEFAULT, "b", "expired only by the store's clock", 51);
      pdTime = CompletableFuture.failedFuture(new IllegalStateException("PD is down"));
      runRound();
      assertThat(region.keys(DEFAULT)).containsExactly("a", "b");
      pdTime = pdAt(50);
      runRound();
      assertThat(region.keys(DEFAULT)).containsExactly("b");
    }
  }
}
