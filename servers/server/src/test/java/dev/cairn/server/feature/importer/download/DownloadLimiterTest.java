package dev.cairn.server.feature.importer.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import kvproto.import_sstpb.SetDownloadSpeedLimitRequest;
import org.junit.jupiter.api.Test;

final class DownloadLimiterTest {
  private static final long SECOND = 1_000_000_000;

  private final ManualClock clock = new ManualClock();
  private final DownloadLimiter limiter = new DownloadLimiter(clock);

  private void set(String task, long bytesPerSecond, long ttlSeconds) {
    limiter.set(
        SetDownloadSpeedLimitRequest.newBuilder()
            .setTaskId(task)
            .setSpeedLimit(bytesPerSecond)
            .setTtlSeconds(ttlSeconds)
            .build());
  }

  @Test
  void theLowestLimitHoldsUntilItExpiresOrIsRemoved() {
    set("", 1000, 0);
    set("slow", 100, 10);
    assertThat(limiter.tryAcquire(5000)).isZero();
    assertThat(limiter.tryAcquire(1)).isEqualTo(50 * SECOND);

    clock.advance(Duration.ofSeconds(10));
    assertThat(limiter.tryAcquire(1)).isEqualTo(4 * SECOND);

    set("", 0, 0);
    assertThat(limiter.tryAcquire(1 << 30)).isZero();
    assertThat(limiter.tryAcquire(1 << 30)).isZero();
  }

  @Test
  void aTaskWithAnIdNeedsATtl() {
    assertThatThrownBy(() -> set("task", 1, 0)).hasMessageContaining("needs ttl_seconds");
  }
}
