package dev.cairn.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import org.junit.jupiter.api.Test;

final class InvariantMonitorTest {
  @Test
  void twoLeadersInOneTermAreAViolation() {
    var world = new World();
    var cluster =
        new SimulatedCluster(
            world,
            new Trace(world::now, null),
            new SeededRandom(1),
            ClusterTopology.withDefaults(3, 1),
            Mutant.NONE,
            1);
    cluster.monitor().onLeaderMessage(1, 5, 11, "store1");
    cluster.monitor().onLeaderMessage(1, 5, 11, "store1");
    cluster.monitor().onLeaderMessage(1, 6, 12, "store2");
    assertThat(cluster.violation()).isNull();
    cluster.monitor().onLeaderMessage(1, 5, 12, "store2");
    assertThat(cluster.violation().invariant()).isEqualTo("one leader per term");
  }
}
