package dev.cairn.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.internal.ClusterTimeReader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import kvproto.cairnpb.GetClusterTimeResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExpiryClockTest {
  private static final long HOUR = 3600;

  private final ManualClock host = new ManualClock();
  private final long now = host.wallMillis() / 1000;
  private final List<String> warnings = new ArrayList<>();

  private ExpiryClock clock(long timestampSeconds, GetClusterTimeResponse... responses) {
    return new ExpiryClock(
        new ClusterTimeReader(
            new ArrayDeque<>(List.of(responses))::remove,
            () -> Timestamps.ofMillis(timestampSeconds * 1000),
            host,
            _ -> {}),
        warnings::add);
  }

  private static GetClusterTimeResponse time(long seconds, boolean provisional) {
    return GetClusterTimeResponse.newBuilder()
        .setClusterUnixMs(seconds * 1000)
        .setProvisional(provisional)
        .build();
  }

  @Test
  void itWaitsForASettledTimeAndThenIgnoresTheHostsClock() {
    var clock = clock(now + 9 * HOUR, time(now + HOUR, true), time(now - HOUR, false));
    assertThat(clock.earliestSeconds()).isEqualTo(now - HOUR);
    host.shiftWallClock(Duration.ofDays(1));
    host.advance(Duration.ofSeconds(7));
    assertThat(clock.latestSeconds()).isEqualTo(now - HOUR + 7);
    assertThat(warnings).isEmpty();
  }

  @Test
  void aProvisionalTimeCountsIfTheHostConfirmsIt() {
    assertThat(clock(now, time(now + 1, true)).earliestSeconds()).isEqualTo(now + 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {-HOUR, 0, HOUR})
  void withoutTheClustersTimeADisagreementIsReportedAndNoPairExpiresEarly(long skew) {
    var clock = clock(now + skew, time(0, false));
    assertThat(clock.earliestSeconds()).isEqualTo(Math.min(now, now + skew));
    assertThat(clock.latestSeconds()).isEqualTo(Math.max(now, now + skew));
    assertThat(warnings).hasSize(skew == 0 ? 0 : 1);
  }
}
