package dev.cairn.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.runtime.World;
import org.junit.jupiter.api.Test;

final class InvariantMonitorTest {
  @Test
  void twoLeadersInOneTermAreAViolation() {
    var world = new World();
    var cluster = TestClusters.of(world, 1, ClusterTopology.withDefaults(3, 1));
    cluster.monitor().onLeaderMessage(1, 5, 11, "store1");
    cluster.monitor().onLeaderMessage(1, 5, 11, "store1");
    cluster.monitor().onLeaderMessage(1, 6, 12, "store2");
    assertThat(cluster.violation()).isNull();
    cluster.monitor().onLeaderMessage(1, 5, 12, "store2");
    assertThat(cluster.violation().invariant()).isEqualTo("one leader per term");
  }
}
