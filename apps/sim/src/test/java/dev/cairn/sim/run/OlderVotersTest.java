package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.store.pd.RegionScheduleCommand;
import java.util.Objects;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests a leader whose followers run a release that promises no lease.
@ExtendWith(QuietLogsExtension.class)
final class OlderVotersTest {
  private static final long SECOND = 1_000_000_000L;

  @ParameterizedTest
  @CsvSource({"NONE, false", "PROMISE_ASSUMED, true"})
  void aLeaderTakesNoLeaseWithoutPromises(Mutant mutant, boolean takesLease) {
    var world = new World();
    var topology = ClusterTopology.withDefaults(3, 1);
    var trace = new Trace(world::now, null);
    var cluster = new SimulatedCluster(world, trace, new SeededRandom(1), topology, mutant, 1);
    cluster.upgradeOnlyFirstStore();
    try {
      cluster.start();
      world.runUntil(world.now() + 15 * SECOND);
      var store = Objects.requireNonNull(cluster.stores().getFirst().store());
      var driver = Objects.requireNonNull(cluster.pd().leaderServices()).driver();
      var region = Objects.requireNonNull(driver.regionOf(Key.EMPTY)).region();
      assertThat(region.peers()).hasSize(3);
      var target = Objects.requireNonNull(region.peerOn(store.id()));
      var transfer = new RegionScheduleCommand.TransferLeader(region.id(), region.epoch(), target);
      region.peers().forEach(peer -> cluster.sendCommand(transfer, peer.store()));
      assertThat(world.runUntil(() -> store.hasValidLease(region.id()), world.now() + SECOND))
          .isEqualTo(takesLease);
      assertThat(store.leaderCount()).isOne();
    } finally {
      cluster.killAll();
    }
  }
}
