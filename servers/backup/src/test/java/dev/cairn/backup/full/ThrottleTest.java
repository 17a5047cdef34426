package dev.cairn.backup.full;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

final class ThrottleTest {
  private final List<Duration> delays = new ArrayList<>();
  private final FakeTime time = new FakeTime();
  private final Throttle throttle = new Throttle(1000, time, time, _ -> {});

  /// Records timers and never fires them.
  private final class FakeTime implements Clock, Loop {
    private long nanos;

    @Override
    public long monotonicNanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return 0;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      delays.add(delay);
      return () -> {};
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void close() {}
  }

  @Test
  void scansShareTheRateAndIdleTimeGivesOnlyASmallBurst() {
    assertThat(throttle.reserve(1000)).isNotDone();
    assertThat(throttle.reserve(500)).isNotDone();
    time.nanos = Duration.ofHours(1).toNanos();
    assertThat(throttle.reserve(500)).isCompletedWithValue(true);
    assertThat(throttle.reserve(100)).isNotDone();
    assertThat(delays).extracting(Duration::toMillis).containsExactly(1000L, 1500L, 100L);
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
