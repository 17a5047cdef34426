package dev.cairn.gateway.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.client.ClusterTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

final class GatewayClockTest {
  private final ManualClock host = new ManualClock();
  private final Instant start = Instant.ofEpochMilli(host.wallMillis());
  private final GatewayClock clock = new GatewayClock(host);

  private void tell(Instant time, boolean isFromTimestamps) {
    clock.synchronize(() -> new ClusterTime(time, isFromTimestamps));
  }

  @Test
  void theHostsClockCountsNeitherAtTheStartNorAfterAJump() {
    host.shiftWallClock(Duration.ofHours(-1));
    tell(start, false);
    assertThat(clock.earliest()).isEqualTo(start);
    host.shiftWallClock(Duration.ofDays(8));
    host.advance(Duration.ofSeconds(3));
    assertThat(clock.now()).isEqualTo(start.plusSeconds(3)).isEqualTo(clock.earliest());
  }

  @Test
  void timestampsThatAreAheadDeleteNothingEarly() {
    tell(start.plus(Duration.ofDays(8)), true);
    assertThat(clock.earliest()).isEqualTo(start);
    host.shiftWallClock(Duration.ofDays(30));
    assertThat(clock.earliest()).isEqualTo(start.plus(Duration.ofDays(8)));
  }

  @Test
  void arrivalsKeepTheirOrderThroughASmallCorrection() {
    tell(start, false);
    var first = clock.nextArrival();
    tell(start.minusSeconds(5), false);
    var second = clock.nextArrival();
    assertThat(second).isAfter(first).isBefore(clock.nextArrival());
    tell(start.minusSeconds(3_600), false);
    assertThat(clock.nextArrival()).isEqualTo(start.minusSeconds(3_600));
  }

  @Test
  void aMessageFromBeforeTheTimeWasKnownGetsItsTrueArrival() throws InterruptedException {
    host.shiftWallClock(Duration.ofHours(-1));
    var inbox = new Inbox(clock);
    var arrivals = new ArrayList<Instant>();
    inbox.put(
        "test",
        arrival -> {
          arrivals.add(arrival);
          return Content.NONE;
        },
        0,
        () -> {});
    host.advance(Duration.ofSeconds(7));
    tell(start.plusSeconds(7), false);
    var _ = inbox.take(Duration.ZERO).getFirst().content().get();
    assertThat(arrivals).endsWith(start);
  }
}
