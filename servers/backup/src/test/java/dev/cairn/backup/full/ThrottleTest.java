package dev.cairn.backup.full;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.testing.ManualLoop;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

final class ThrottleTest {
  private final ManualLoop loop = new ManualLoop();
  private final Throttle throttle = new Throttle(1000, loop.clock(), loop, _ -> {});

  @Test
  void scansShareTheRateAndIdleTimeGivesOnlyASmallBurst() {
    assertThat(throttle.reserve(1000)).isNotDone();
    assertThat(throttle.reserve(500)).isNotDone();
    loop.clock().advanceMonotonic(Duration.ofHours(1));
    assertThat(throttle.reserve(500)).isCompletedWithValue(true);
    assertThat(throttle.reserve(100)).isNotDone();
    assertThat(loop.timerDelays())
        .extracting(Duration::toMillis)
        .containsExactly(1000L, 1500L, 100L);
  }

  @Test
  void cancellationEndsWaitsAndScans() {
    var wait = throttle.reserve(1000);
    throttle.cancel();
    assertThat(wait).isCompletedWithValue(false);
    assertThatThrownBy(() -> throttle.newMeter().add(1000))
        .isInstanceOf(CancellationException.class);
  }
}
