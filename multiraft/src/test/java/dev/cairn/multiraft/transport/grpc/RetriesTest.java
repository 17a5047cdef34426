package dev.cairn.multiraft.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Dice;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RetriesTest {
  private static final Dice LOW =
      new Dice() {
        @Override
        public long nextLong() {
          return 0;
        }

        @Override
        public int nextInt(int bound) {
          return 0;
        }
      };

  private final Retries retries = new Retries(LinkConfig.DEFAULT, LOW);
  private long now = Duration.ofDays(1).toNanos();

  private void pass(Duration time) {
    now += time.toNanos();
  }

  @Test
  void aStoreThatPdDoesNotKnowIsAskedForOnceAMinuteAfterTenMinutesAndToldOnce() {
    int attempts = 0;
    int lines = 0;
    long begin = now;
    while (now - begin < Duration.ofMinutes(10).toNanos()) {
      pass(retries.afterUnregistered(now));
      lines += retries.tellOfTrouble(now) ? 1 : 0;
      attempts++;
    }
    assertThat(attempts).isBetween(300, 700);
    for (int i = 0; i < 60; i++) {
      assertThat(retries.afterUnregistered(now)).isEqualTo(Duration.ofMinutes(1));
      lines += retries.tellOfTrouble(now) ? 1 : 0;
      pass(Duration.ofMinutes(1));
    }
    assertThat(lines).isEqualTo(1);
  }

  @Test
  void onceItIsReachedItsPatienceBeginsAnew() {
    retries.afterUnregistered(now);
    pass(Duration.ofMinutes(11));
    assertThat(retries.afterUnregistered(now)).isEqualTo(Duration.ofMinutes(1));
    retries.reached(now);
    pass(Duration.ofSeconds(5));
    assertThat(retries.afterUnregistered(now)).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  void aStoreThatOnlyCannotBeReachedIsNeverParked() {
    for (int i = 0; i < 10_000; i++) {
      var wait = retries.afterFailure(now);
      assertThat(wait).isLessThanOrEqualTo(Duration.ofSeconds(2));
      pass(wait);
    }
  }

  @Test
  void aConnectionThatBreaksAtOnceDoesNotShortenTheWaits() {
    Duration wait = Duration.ZERO;
    for (int i = 0; i < 10; i++) {
      retries.reached(now);
      pass(Duration.ofMillis(1));
      wait = retries.afterFailure(now);
    }
    assertThat(wait).isEqualTo(Duration.ofSeconds(1));
    retries.reached(now);
    pass(Duration.ofSeconds(10));
    assertThat(retries.afterFailure(now)).isLessThan(Duration.ofMillis(101));
  }

  @Test
  void aStoreThatComesAndGoesIsToldOfOnceAMinute() {
    int lines = 0;
    for (int second = 0; second < 600; second++) {
      retries.afterFailure(now);
      lines += retries.tellOfTrouble(now) ? 1 : 0;
      pass(Duration.ofSeconds(1));
      lines += retries.reached(now) ? 1 : 0;
    }
    assertThat(lines).isEqualTo(20);
  }
}
