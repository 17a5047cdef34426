package dev.cairn.dashboard.history;

import static dev.cairn.dashboard.history.RecordedCluster.totals;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SeriesTest {
  private static final long START = 1_700_000_040_000L;

  private final History history = new History();
  private final SeriesRecorder recorder = new SeriesRecorder(history);
  private long now = START;

  /// Calls `heartbeats` with the elapsed milliseconds, once a second.
  private void run(int seconds, LongConsumer heartbeats) {
    for (int i = 0; i < seconds; i++) {
      now += 1000;
      heartbeats.accept(now - START);
      recorder.publish(now);
    }
  }

  /// Reports 1,000 reads a second, every three seconds.
  private void steady(long store, long elapsed) {
    if ((elapsed / 1000 + store) % 3 == 0) {
      recorder.record(store, totals(elapsed, elapsed, 4), now);
    }
  }

  private List<Series.Requests> reads(Duration window) {
    return Series.of(history, now, window).points().stream()
        .map(Series.Point::reads)
        .filter(reads -> !Double.isNaN(reads.perSecond()))
        .toList();
  }

  private void assertFlat(double perSecond) {
    assertThat(reads(Duration.ofMinutes(5)))
        .hasSizeGreaterThan(20)
        .allSatisfy(reads -> {
          assertThat(reads.perSecond()).isCloseTo(perSecond, withinPercentage(2));
          assertThat(reads.bytesPerSecond()).isCloseTo(10 * perSecond, withinPercentage(2));
        });
  }

  @Test
  void aSteadyLoadIsFlatAlthoughHeartbeatsAndStepsDoNotAlign() {
    run(120, elapsed -> List.of(1, 2, 3).forEach(store -> steady(store, elapsed)));
    assertFlat(3000);
  }

  @ParameterizedTest
  @ValueSource(longs = {120_000, 3_600_000, -3_600_000})
  void theNewestPointsAppearAfterAStepOfTheClock(long stepMillis) {
    var cluster = new RecordedCluster();
    for (long second = 1; second <= 90; second++) {
      cluster.recorder.onStoreHeartbeat(1, totals(second * 1000, second * 1000, 4), Map.of());
      if (second == 30) {
        cluster.clock.shiftWallClock(Duration.ofMillis(stepMillis));
      }
      cluster.run(1);
    }
    var recent = Series.of(cluster.history, cluster.clock.wallMillis(), Duration.ofSeconds(40));
    assertThat(recent.points().subList(0, 5))
        .allSatisfy(
            point -> assertThat(point.reads().perSecond()).isCloseTo(1000, withinPercentage(2)));
  }

  @Test
  void lostAndLateHeartbeatsDoNotChangeTheRate() {
    run(
        120,
        elapsed -> {
          steady(1, elapsed);
          if (elapsed % 3000 == 0 && elapsed != 30_000 && elapsed != 60_000) {
            recorder.record(2, totals(elapsed, elapsed, 4), now);
          } else if (elapsed == 62_000) {
            recorder.record(2, totals(60_000, 60_000, 4), now);
          }
        });
    assertFlat(2000);
  }

  @Test
  void aStoreThatStopsAndRestartsLowersTheRateWithoutASpike() {
    run(30, elapsed -> List.of(1, 2).forEach(store -> steady(store, elapsed)));
    run(30, elapsed -> steady(1, elapsed));
    run(
        30,
        elapsed -> {
          steady(1, elapsed);
          recorder.record(2, totals(elapsed - 60_000, elapsed - 60_000, 4), now);
        });
    var rates =
        reads(Duration.ofMinutes(5)).stream().map(reads -> Math.round(reads.perSecond())).toList();
    assertThat(rates).startsWith(2000L).contains(1000L).endsWith(2000L);
    assertThat(rates).allSatisfy(rate -> assertThat(rate).isBetween(1000L, 2000L));
  }

  @Test
  void percentilesAreOfAllRequestsAndNotAMeanOfTheStores() {
    run(
        30,
        elapsed -> {
          recorder.record(1, totals(elapsed, 98 * elapsed, 1), now);
          recorder.record(2, totals(elapsed, 2 * elapsed, 10), now);
        });
    var last = reads(Duration.ofMinutes(5)).getLast();
    assertThat(last.p50Millis()).isCloseTo(0.0755, withinPercentage(1));
    assertThat(last.p99Millis()).isCloseTo(38.4, withinPercentage(1));
  }

  @Test
  void withoutReportsThereIsNoRateAndWithoutRequestsNoLatency() {
    run(30, _ -> {});
    assertThat(reads(Duration.ofMinutes(5))).isEmpty();
    run(30, elapsed -> recorder.record(1, totals(elapsed, 0, 0), now));
    var idle = reads(Duration.ofMinutes(5)).getLast();
    assertThat(idle.perSecond()).isZero();
    assertThat(idle.p99Millis()).isNaN();
  }

  @Test
  void longerWindowsHaveCoarserStepsWithTheSameRate() {
    run(600, elapsed -> steady(1, elapsed));
    assertThat(Series.of(history, now, Duration.ofHours(1)).stepMillis()).isEqualTo(5_000);
    var day = Series.of(history, now, Duration.ofHours(24));
    assertThat(day.stepMillis()).isEqualTo(120_000);
    assertThat(day.points()).hasSize(720);
    assertThat(reads(Duration.ofHours(24)))
        .hasSizeBetween(5, 6)
        .allSatisfy(reads -> assertThat(reads.perSecond()).isCloseTo(1000, withinPercentage(1)));
  }
}
