package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class QueueLoadTest {

  private final ManualClock clock = new ManualClock();
  private final QueueLoad load = new QueueLoad(clock, 2);

  @Test
  void theEstimateIsQueueLengthTimesMeanDurationPerThread() {
    assertThat(load.estimatedWaitMillis()).isZero();
    for (int i = 0; i < 100; i++) {
      load.queued(() -> clock.advance(Duration.ofMillis(8))).run();
    }
    assertThat(load.estimatedWaitMillis()).isZero();
    for (int i = 0; i < 10; i++) {
      load.queued(() -> {});
    }
    assertThat(load.estimatedWaitMillis()).isBetween(38L, 40L);
  }

  @Test
  void aRejectedTaskIsNotCounted() {
    for (int i = 0; i < 100; i++) {
      load.queued(() -> clock.advance(Duration.ofMillis(8))).run();
    }
    load.queued(() -> {});
    load.notQueued();
    assertThat(load.estimatedWaitMillis()).isZero();
  }
}
