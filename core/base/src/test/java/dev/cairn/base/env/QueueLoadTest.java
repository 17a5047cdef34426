package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class QueueLoadTest {
  private static final class ManualClock implements Clock {
    private long nanos = 1;

    void passMillis(long millis) {
      nanos += millis * 1_000_000;
    }

    @Override
    public long monotonicNanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return nanos / 1_000_000;
    }
  }

  private final ManualClock clock = new ManualClock();
  private final QueueLoad load = new QueueLoad(clock, 2);

  @Test
  void theEstimateIsQueueLengthTimesMeanDurationPerThread() {
    assertThat(load.estimatedWaitMillis()).isZero();
    for (int i = 0; i < 100; i++) {
      load.queued(() -> clock.passMillis(8)).run();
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
      load.queued(() -> clock.passMillis(8)).run();
    }
    load.queued(() -> {});
    load.notQueued();
    assertThat(load.estimatedWaitMillis()).isZero();
  }
}
