package dev.cairn.multiraft.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.RandomSource;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReconnectPolicyTest {
  private static final RandomSource LOW =
      new RandomSource() {
        @Override
        public long nextLong() {
          return 0;
        }

        @Override
        public int nextInt(int bound) {
          return 0;
        }
      };

  private final ReconnectPolicy policy = new ReconnectPolicy(LinkConfig.DEFAULT, LOW);
  private long now = Duration.ofDays(1).toNanos();

  private void advance(Duration time) {
    now += time.toNanos();
  }

  @Test
  void anUnregisteredStoreIsLoggedOnceAndRetriedEveryMinuteAfterTenMinutes() {
    int attempts = 0;
    int lines = 0;
    long begin = now;
    while (now - begin < Duration.ofMinutes(10).toNanos()) {
      advance(policy.afterUnregistered(now));
      lines += policy.shouldLogFailure(now) ? 1 : 0;
      attempts++;
    }
    assertThat(attempts).isBetween(300, 700);
    for (int i = 0; i < 60; i++) {
      assertThat(policy.afterUnregistered(now)).isEqualTo(Duration.ofMinutes(1));
      lines += policy.shouldLogFailure(now) ? 1 : 0;
      advance(Duration.ofMinutes(1));
    }
    assertThat(lines).isEqualTo(1);
  }

  @Test
  void connectingEndsTheSlowRetries() {
    policy.afterUnregistered(now);
    advance(Duration.ofMinutes(11));
    assertThat(policy.afterUnregistered(now)).isEqualTo(Duration.ofMinutes(1));
    policy.onConnected(now);
    advance(Duration.ofSeconds(5));
    assertThat(policy.afterUnregistered(now)).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  void anUnreachableStoreNeverGetsSlowRetries() {
    for (int i = 0; i < 10_000; i++) {
      var wait = policy.afterFailure(now);
      assertThat(wait).isLessThanOrEqualTo(Duration.ofSeconds(2));
      advance(wait);
    }
  }

  @Test
  void aShortLivedConnectionDoesNotResetTheBackoff() {
    Duration wait = Duration.ZERO;
    for (int i = 0; i < 10; i++) {
      policy.onConnected(now);
      advance(Duration.ofMillis(1));
      wait = policy.afterFailure(now);
    }
    assertThat(wait).isEqualTo(Duration.ofSeconds(1));
    policy.onConnected(now);
    advance(Duration.ofSeconds(10));
    assertThat(policy.afterFailure(now)).isLessThan(Duration.ofMillis(101));
  }

  @Test
  void aFlappingStoreIsLoggedOnceAMinute() {
    int lines = 0;
    for (int second = 0; second < 600; second++) {
      policy.afterFailure(now);
      lines += policy.shouldLogFailure(now) ? 1 : 0;
      advance(Duration.ofSeconds(1));
      lines += policy.onConnected(now) ? 1 : 0;
    }
    assertThat(lines).isEqualTo(20);
  }
}
