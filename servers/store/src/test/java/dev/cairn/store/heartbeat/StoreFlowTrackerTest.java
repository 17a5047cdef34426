package dev.cairn.store.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.store.heartbeat.StoreFlowTracker.Counters;
import dev.cairn.store.load.ReadLoad;
import dev.cairn.store.load.WriteLoad;
import dev.cairn.store.pd.StoreFlow;
import dev.cairn.store.pd.StoreFlow.RegionFlow;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class StoreFlowTrackerTest {
  private final StoreFlowTracker tracker = new StoreFlowTracker();

  private static Counters counters(long region) {
    return new Counters(region, new ReadLoad(), new WriteLoad());
  }

  @Test
  void trafficIsReportedOnceEvenIfASplitReplacesTheCounters() {
    var before = counters(7);
    before.reads().count(new byte[1], 100);
    assertThat(tracker.take(Set.of(before)))
        .isEqualTo(new StoreFlow(100, 0, List.of(new RegionFlow(7, 1, 100, 0, 0))));
    var after = counters(7);
    before.writes().count(2, 20);
    after.writes().count(1, 5);
    assertThat(tracker.take(Set.of(after)))
        .isEqualTo(new StoreFlow(100, 25, List.of(new RegionFlow(7, 0, 0, 3, 25))));
    assertThat(tracker.take(Set.of(after))).isEqualTo(new StoreFlow(100, 25, List.of()));
  }

  @Test
  void trafficThatARegionHeartbeatHasReportedIsOnlyInTheTotals() {
    var counters = counters(7);
    counters.reads().count(new byte[1], 100);
    counters.writes().count(2, 20);
    counters.reads().takeUnreported();
    counters.writes().markReported();
    counters.writes().count(1, 5);
    assertThat(tracker.take(Set.of(counters)))
        .isEqualTo(new StoreFlow(100, 25, List.of(new RegionFlow(7, 0, 0, 1, 5))));
  }

  @Test
  void onlyTheBusiestRegionsAreNamedButAllAreInTheTotals() {
    var all = new HashSet<Counters>();
    for (int region = 1; region <= 100; region++) {
      var counters = counters(region);
      counters.writes().count(1, region);
      all.add(counters);
    }
    var flow = tracker.take(all);
    assertThat(flow.totalWrittenBytes()).isEqualTo(5050);
    assertThat(flow.busiest()).extracting(RegionFlow::region).hasSize(16).startsWith(100L, 99L);
  }
}
