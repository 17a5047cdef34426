package dev.cairn.mvcc.gc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.replicated.GcSafePoints;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The interval is two pauses, so that a round over a small store lasts many intervals.
final class LongGcRoundTest {
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final int COLD_KEYS = 60_000;
  private static final int HOT_VERSIONS = 1_000;

  @AutoClose private final GcTestRegion region = new GcTestRegion();
  private final ManualLoop loop = new ManualLoop();
  private long safePoint = 100;
  private final GcRunner runner =
      new GcRunner(
          new GcRunner.Dependencies(
              () -> List.of(region),
              region,
              region.follow(new GarbageIndex()),
              INTERVAL,
              () -> CompletableFuture.completedFuture(GcSafePoints.of(safePoint)),
              loop,
              () -> FormatLevel.LEVEL_1),
          () -> 1);

  @BeforeEach
  void beginRound() {
    IntStream.range(0, COLD_KEYS).forEach(i -> region.put("cold" + i, 10, "v"));
    runner.start();
    loop.runTimer();
  }

  @Test
  void hotKeysBeforeAndAfterTheRoundsPositionDoNotWaitForIt() {
    for (int i = 1; i <= HOT_VERSIONS; i++) {
      region.put("a", 100 + i, "v" + i);
      region.put("z", 100 + i, "v" + i);
    }
    region.delete("z", 1_500);
    region.put("a", 3_000, "new");
    safePoint = 2_000;
    loop.advance(INTERVAL.multipliedBy(3));
    assertThat(runner.scanned()).as("the round has not ended").isLessThan(COLD_KEYS);
    assertThat(runner.reclaimed()).isEqualTo(2 * HOT_VERSIONS);
    assertThat(region.read("a", 2_000)).isEqualTo("v" + HOT_VERSIONS);
    assertThat(region.read("a", 3_000)).isEqualTo("new");
    assertThat(region.read("z", 2_000)).isNull();
  }

  @Test
  void aSafePointThatArrivesDuringARoundCausesAnother() {
    region.put("cold0", 150, "new");
    safePoint = 200;
    loop.advance(Duration.ofSeconds(10));
    assertThat(runner.reclaimed()).isEqualTo(1);
  }

  @Test
  void aHotKeyThatTakesLongerThanTheIntervalDoesNotStopTheRound() {
    IntStream.rangeClosed(1, 15_000).forEach(i -> region.put("a", 100 + i, "v"));
    region.put("z", 10, "old");
    region.put("z", 20, "new");
    for (int i = 0; i < 100; i++) {
      safePoint++;
      loop.runTimer();
    }
    assertThat(region.read("z", 10)).isNull();
  }
}
