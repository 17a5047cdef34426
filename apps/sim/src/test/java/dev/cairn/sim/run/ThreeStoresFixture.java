package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.node.TestClusters;
import dev.cairn.sim.runtime.World;
import dev.cairn.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;

/// Base of tests with three simulated stores whose leaders have settled.
@ExtendWith(QuietLogsExtension.class)
abstract class ThreeStoresFixture {
  private static final long SECOND = 1_000_000_000L;

  final World world = new World();
  final SimulatedCluster cluster;

  /// The store with the most leaders.
  final StoreNode busiest;

  final List<StoreNode> others;

  /// @param settle runs the started cluster until it has converged
  ThreeStoresFixture(ClusterTopology topology, BiConsumer<World, SimulatedCluster> settle) {
    cluster = TestClusters.of(world, 1, topology);
    cluster.start();
    settle.accept(world, cluster);
    assertThat(cluster.monitor().convergenceProblem()).isEmpty();
    var sorted =
        cluster.stores().stream()
            .sorted(Comparator.comparingInt(node -> store(node).leaderCount()))
            .toList();
    busiest = sorted.getLast();
    others = sorted.subList(0, 2);
  }

  @AfterEach
  final void stop() {
    cluster.killAll();
    assertThat(cluster.violation()).isNull();
  }

  final void run(int seconds) {
    run(world, seconds);
  }

  static void run(World world, int seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  static Store store(StoreNode node) {
    return Objects.requireNonNull(node.store());
  }
}
