package dev.cairn.pd.api.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CpuThrottleTest {
  private final ManualClock clock = new ManualClock();
  private final CpuThrottle share = new CpuThrottle(clock, 0.5);

  private Duration pauseAfterWork(Duration work) {
    clock.advance(work);
    return share.pauseAfter(work.toNanos());
  }

  @Test
  void halfOfTheTimeIsLeftToOthers() {
    for (int i = 0; i < 3; i++) {
      var pause = pauseAfterWork(Duration.ofMillis(4));
      assertThat(pause).isEqualTo(Duration.ofMillis(4));
      clock.advance(pause);
    }
  }

  @Test
  void workOfAllThreadsIsSummed() {
    pauseAfterWork(Duration.ofMillis(4));
    assertThat(share.pauseAfter(Duration.ofMillis(4).toNanos())).isEqualTo(Duration.ofMillis(12));
  }

  @Test
  void idleTimeAllowsNoBurst() {
    clock.advance(Duration.ofHours(1));
    assertThat(pauseAfterWork(Duration.ofMillis(4))).isEqualTo(Duration.ofMillis(4));
  }
}
