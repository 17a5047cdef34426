package dev.cairn.runner;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ConcurrencyLimitTest {
  private final ConcurrencyLimit limit = new ConcurrencyLimit(1);

  @Test
  void idleTimeAdmitsOneMoreJobUntilTheProcessorsStayBusy() throws InterruptedException {
    limit.acquire();
    limit.onLoad(1);
    assertThat(limit.isReached()).isTrue();

    limit.onLoad(0.5);
    limit.onLoad(0.5);
    assertThat(limit.isReached()).isFalse();
    limit.acquire();
    assertThat(limit.isReached()).isTrue();

    for (int i = 0; i < 100; i++) {
      limit.onLoad(1);
    }
    limit.release();
    assertThat(limit.isReached()).isTrue();
    limit.release();
    assertThat(limit.isReached()).isFalse();
  }

  @Test
  void anUnknownLoadCountsAsIdle() {
    limit.acquireAtOnce();
    limit.onLoad(-1);
    assertThat(limit.isReached()).isFalse();
  }
}
