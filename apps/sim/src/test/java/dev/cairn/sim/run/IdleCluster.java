package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.TestClusters;
import dev.cairn.sim.runtime.World;
import dev.cairn.store.Store;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Three simulated stores with three Regions, and no clients, faults or scheduling by PD.
final class IdleCluster implements AutoCloseable {
  private static final long SECOND = 1_000_000_000L;

  private final World world = new World();
  final SimulatedCluster sim = TestClusters.of(world, 1, ClusterTopology.withDefaults(3, 3));

  IdleCluster() {
    sim.start();
    run(30);
    awaitConvergence();
    sim.pd()
        .call(
            sim.clients().getFirst(),
            services ->
                services
                    .driver()
                    .withCoordinator(coordinator -> {
                      coordinator
                          .settings()
                          .update(Map.of("halt-scheduling", "true", "replica-schedule-limit", "0"));
                      return true;
                    }),
            _ -> {});
    run(5);
  }

  void run(int seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    sim.monitor().checkInvariants();
    assertThat(sim.violation()).isNull();
  }

  /// Runs until `condition` holds, for at most two minutes of virtual time.
  void until(String description, BooleanSupplier condition) {
    for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
      assertThat(seconds).as("seconds until %s: %s", description, regions()).isLessThan(120);
      run(1);
    }
  }

  void awaitConvergence() {
    until("the cluster converges", sim.monitor()::isConverged);
  }

  /// PD's view of the Regions, in key order.
  List<RegionInfo> regions() {
    return Objects.requireNonNull(sim.pd().leaderServices()).driver().scan(KeyRange.ALL, 0);
  }

  Store store(int index) {
    return Objects.requireNonNull(sim.stores().get(index).store());
  }

  @Override
  public void close() {
    sim.killAll();
  }
}
