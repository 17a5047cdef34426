package dev.cairn.multiraft.poll;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SchedulingDelayTest {
  private final ManualClock clock = new ManualClock();
  private final SchedulingDelay delay = new SchedulingDelay(clock);

  private void rounds(int count, Duration wait) {
    for (int i = 0; i < count; i++) {
      delay.onScheduled();
      clock.advance(wait);
      delay.onStarted();
      clock.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void theMeanFollowsTheDelayBothWays() {
    rounds(1000, Duration.ofMillis(1));
    assertThat(delay.meanNanos()).isBetween(990_000L, 1_000_000L);
    rounds(1000, Duration.ofNanos(20_000));
    assertThat(delay.meanNanos()).isBetween(20_000L, 21_000L);
  }

  @Test
  void onePauseOfTheProcessHardlyCounts() {
    rounds(1, Duration.ofSeconds(3));
    assertThat(delay.meanNanos()).isBetween(1L, 20_000L);
  }
}
