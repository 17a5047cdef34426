package dev.cairn.server.pd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ClusterClockTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final ManualClock time = new ManualClock();
  private final ManualClock own = new ManualClock();
  private final ClusterClock clock = new ClusterClock(own);

  private void update(Duration ahead, boolean provisional) {
    clock.update(time.wallMillis() + ahead.toMillis(), provisional, own.monotonicNanos());
  }

  private void advance(Duration duration) {
    time.advance(duration);
    own.advance(duration);
  }

  private Duration error() {
    return Duration.ofMillis(clock.wallMillis() - time.wallMillis());
  }

  @Test
  void jumpsOfTheStoresClockAreIgnoredAlsoWithoutPd() {
    update(Duration.ZERO, true);
    own.shiftWallClock(HOUR);
    assertThat(error()).isZero();
    advance(Duration.ofDays(1));
    own.shiftWallClock(Duration.ofDays(-2));
    assertThat(error()).isZero();
  }

  @Test
  void aStoreThatStartsWithAWrongClockWaitsForAFinalTime() {
    own.shiftWallClock(HOUR);
    update(Duration.ZERO, true);
    assertThat(clock.isKnown()).isFalse();
    update(Duration.ZERO, false);
    assertThat(error()).isZero();
  }

  @Test
  void aProvisionalTimeDoesNotMoveARunningStore() {
    update(Duration.ZERO, false);
    own.shiftWallClock(HOUR);
    update(HOUR, true);
    assertThat(error()).isZero();
    update(HOUR, false);
    assertThat(error()).isEqualTo(HOUR);
  }

  @Test
  void aTimeThatFitsNeitherClockMustBeRepeated() {
    update(Duration.ZERO, false);
    for (var ahead : new Duration[] {HOUR, HOUR, Duration.ZERO, HOUR, HOUR}) {
      update(ahead, false);
      assertThat(error()).isZero();
    }
    update(HOUR, false);
    assertThat(error()).isEqualTo(HOUR);
  }

  @Test
  void aSlowResponseNeitherSetsTheTimeBackNorConfirmsAWrongClock() {
    update(Duration.ZERO, false);
    own.shiftWallClock(Duration.ofSeconds(-20));
    for (int i = 0; i < 5; i++) {
      long pdMillis = time.wallMillis();
      long sentNanos = own.monotonicNanos();
      advance(Duration.ofSeconds(30));
      clock.update(pdMillis, false, sentNanos);
      assertThat(error()).isZero();
    }
  }
}
