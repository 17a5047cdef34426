package dev.cairn.tools.replicate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StandbyStatusTest {
  private static final long WRITTEN = seconds(1_800_000_000);

  private static long seconds(long count) {
    return Timestamps.ofMillis(count * 1_000);
  }

  private static ReplicationState state(long primaryTs, long lagSeconds, String obstacle) {
    var beat = new Heartbeat(primaryTs, WRITTEN, obstacle, false);
    return new ReplicationState(
        "7", primaryTs - seconds(lagSeconds), null, null, null, null, beat, Coverage.NONE);
  }

  @ParameterizedTest
  @ValueSource(longs = {-600, 0, 600})
  void theLagDoesNotDependOnThePrimarysLead(long leadSeconds) {
    var state = state(WRITTEN + seconds(leadSeconds), 2, "");
    var running = new StandbyStatus(state, WRITTEN + seconds(1));
    assertThat(running.isHealthy()).isTrue();
    assertThat(running.describe()).startsWith("consistent at ").endsWith(", lag 3.0 s");
    var stopped = new StandbyStatus(state, WRITTEN + seconds(10));
    assertThat(stopped.isHealthy()).isFalse();
    assertThat(stopped.describe())
        .startsWith("no replicator has reported for 10.0 s; ")
        .endsWith(", lag 12.0 s");
  }

  @Test
  void everyOtherStateIsUnhealthyAndSaysWhyFirst() {
    var good = state(WRITTEN, 1, "");
    Map.of(
            "differs from the primary: x",
            good.withDifference("x"),
            "cannot resume after ",
            good.withGap("x"),
            "copying, not consistent yet",
            good.at(good.checkpoint(), Key.EMPTY, null),
            "lagging; ",
            state(WRITTEN, 61, "a lock"),
            "lagging; consistent at",
            good.withCoverage(Coverage.followedUpTo(WRITTEN - seconds(61))),
            "copying raw keys; ",
            good.withCoverage(Coverage.followedUpTo(0)),
            "raw keys have stopped at ",
            good.withCoverage(Coverage.followedUpTo(WRITTEN).unfollowed()),
            "incomplete: x; ",
            good.withCoverage(Coverage.followedUpTo(WRITTEN).omitting(List.of("x"))),
            "the replicator has failed: x",
            good.withHeartbeat(new Heartbeat(WRITTEN, WRITTEN, "x", true)),
            "no replicator has reported; ",
            new ReplicationState("7", WRITTEN, null, null, null, null, null, Coverage.NONE))
        .forEach((start, state) -> {
          var status = new StandbyStatus(state, WRITTEN);
          assertThat(status.describe()).startsWith(start);
          assertThat(status.isHealthy()).as(start).isFalse();
        });
  }
}
