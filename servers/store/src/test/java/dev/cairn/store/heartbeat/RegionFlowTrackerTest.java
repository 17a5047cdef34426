package dev.cairn.store.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.store.load.ReadLoad;
import dev.cairn.store.load.WriteLoad;
import dev.cairn.store.write.WriteQueue;
import org.junit.jupiter.api.Test;

final class RegionFlowTrackerTest {
  private final ManualClock clock = new ManualClock();
  private ReadLoad reads = new ReadLoad();
  private final RegionFlowTracker tracker =
      new RegionFlowTracker(
          new WriteQueue(null, new RaftstoreMetrics(clock), WriteLoad::new), () -> reads, clock);

  /// PD counts reads twice if a Region heartbeat lacks those of earlier store heartbeats.
  @Test
  void aHeartbeatHasEveryReadBeforeItOnce() {
    reads.count(new byte[1], 100);
    reads.count(new byte[1], 20);
    var first = tracker.takeSinceLastReport();
    assertThat(first.reads()).isEqualTo(2);
    assertThat(first.readBytes()).isEqualTo(120);
    assertThat(tracker.takeSinceLastReport().reads()).isZero();

    reads = new ReadLoad();
    reads.count(new byte[1], 5);
    assertThat(tracker.takeSinceLastReport().readBytes()).isEqualTo(5);
  }
}
