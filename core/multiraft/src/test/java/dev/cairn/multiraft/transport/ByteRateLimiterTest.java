package dev.cairn.multiraft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ByteRateLimiterTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void reservationsAreSpacedByTheRate() {
    var limiter = new ByteRateLimiter(1000);
    assertThat(limiter.reserve(500, 7)).isZero();
    assertThat(limiter.reserve(1000, 7)).isEqualTo(SECOND / 2);
    assertThat(limiter.reserve(1, 7 + SECOND)).isEqualTo(SECOND / 2);
  }

  @Test
  void idleTimeEarnsNoCredit() {
    var limiter = new ByteRateLimiter(1000);
    assertThat(limiter.reserve(1000, 0)).isZero();
    assertThat(limiter.reserve(1000, 100 * SECOND)).isZero();
    assertThat(limiter.reserve(1000, 100 * SECOND)).isEqualTo(SECOND);
  }

  @Test
  void timeMayBeNegative() {
    var limiter = new ByteRateLimiter(1000);
    assertThat(limiter.reserve(1000, Long.MIN_VALUE)).isZero();
    assertThat(limiter.reserve(1000, Long.MIN_VALUE)).isEqualTo(SECOND);
  }

  @Test
  void zeroIsNoLimit() {
    var limiter = new ByteRateLimiter(0);
    assertThat(limiter.reserve(Long.MAX_VALUE, 0)).isZero();
    assertThat(limiter.reserve(Long.MAX_VALUE, 0)).isZero();
  }
}
