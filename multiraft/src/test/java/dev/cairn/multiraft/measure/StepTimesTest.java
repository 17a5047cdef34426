package dev.cairn.multiraft.measure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StepTimesTest {
  private static final class HandClock implements Clock {
    private long nanos = 17;

    @Override
    public long monotonicNanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      throw new UnsupportedOperationException("wall time must not be used");
    }
  }

  private final HandClock clock = new HandClock();
  private final StepTimes times = new StepTimes(clock);

  private void pass(Duration time) {
    clock.nanos += time.toNanos();
  }

  @Test
  void aDiskThatStandsStillLooksSlowAndNotIdle() {
    assertThat(times.takeMeanCommit()).isZero();
    long one = times.proposed();
    long other = times.proposed();
    pass(Duration.ofMillis(700));
    assertThat(times.takeMeanCommit()).isEqualTo(Duration.ofMillis(700));
    times.committed(one);
    pass(Duration.ofMillis(700));
    assertThat(times.takeMeanCommit()).isEqualTo(Duration.ofMillis(1_400));
    times.abandoned(other);
    assertThat(times.takeMeanCommit()).isZero();
  }

  @Test
  void whatWasCommittedCountsByItsMean() {
    long one = times.proposed();
    pass(Duration.ofMillis(2));
    times.committed(one);
    long other = times.proposed();
    pass(Duration.ofMillis(4));
    times.committed(other);
    assertThat(times.takeMeanCommit()).isEqualTo(Duration.ofMillis(3));
    assertThat(times.takeMeanCommit()).isZero();
  }
}
