package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.SimPdServices;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.node.TestClusters;
import dev.cairn.sim.runtime.World;
import dev.cairn.store.pd.RegionScheduleCommand;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests a new store that registers the address of a live store that is cut off from PD.
@ExtendWith(QuietLogsExtension.class)
final class DuplicateStoreAddressTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int PD = 0;

  private final World world = new World();
  private final SimulatedCluster cluster =
      TestClusters.of(world, 7, ClusterTopology.withDefaults(4, 1));

  @BeforeEach
  void startCluster() {
    cluster.start();
    await(() -> cluster.pd().leaderServices() != null && cluster.monitor().isConverged(), 120);
  }

  @AfterEach
  void assertNoViolation() {
    var violation = cluster.violation();
    cluster.killAll();
    assertThat(violation).isNull();
  }

  private void await(BooleanSupplier condition, long seconds) {
    assertThat(world.runUntil(condition, world.now() + seconds * SECOND))
        .as(() -> cluster.monitor().convergenceProblem() + cluster.monitor().describePdState())
        .isTrue();
  }

  private RegionInfo regionInPd() {
    return Objects.requireNonNull(
        Objects.requireNonNull(cluster.pd().leaderServices()).driver().regionOf(Key.EMPTY));
  }

  private StoreNode leader() {
    return cluster.stores().stream()
        .filter(DuplicateStoreAddressTest::leads)
        .findFirst()
        .orElseThrow();
  }

  private static boolean leads(StoreNode node) {
    return Objects.requireNonNull(node.store()).leaderCount() > 0;
  }

  private static long id(StoreNode node) {
    return Objects.requireNonNull(node.store()).id();
  }

  /// Cuts the store off from PD until it is disconnected but not yet down, which would make PD
  /// replace its peer. Then registers a new store with its address.
  private PutStoreResult isolateAndClaimAddress(StoreNode victim) {
    int number = victim.machine().number();
    var links = List.of(cluster.network().link(number, PD), cluster.network().link(PD, number));
    links.forEach(link -> link.cut());
    world.runUntil(world.now() + 23 * SECOND);
    var outcome = new AtomicReference<PutStoreResult>();
    cluster
        .pd()
        .call(cluster.clients().getFirst(), services -> claim(services, victim), outcome::set);
    await(() -> outcome.get() != null, 10);
    links.forEach(link -> link.reconnect());
    return outcome.get();
  }

  private static PutStoreResult claim(SimPdServices services, StoreNode victim) {
    var owner = Objects.requireNonNull(services.driver().store(id(victim))).meta();
    return services
        .driver()
        .putStore(
            new StoreMeta(
                services.ids().next(),
                owner.address(),
                owner.endpoints(),
                owner.build(),
                List.of(),
                0,
                StoreMeta.State.UP,
                false,
                0),
            StoreSettings.UNKNOWN);
  }

  @Test
  void aStoreThatMayStillLeadKeepsItsAddress() {
    var victim = leader();
    assertThat(isolateAndClaimAddress(victim)).isInstanceOf(PutStoreResult.OwnerMayBeLeader.class);
    await(cluster.monitor()::isConverged, 60);
    assertThat(id(leader())).isEqualTo(id(victim));
  }

  @Test
  void aStoreLastSeenAsFollowerIsReplacedEvenIfItNowLeads() {
    Region region = regionInPd().region();
    var victim =
        cluster.stores().stream()
            .filter(node -> region.peerOn(id(node)) != null && !node.equals(leader()))
            .findFirst()
            .orElseThrow();
    long id = id(victim);
    assertThat(isolateAndClaimAddress(victim)).isInstanceOf(PutStoreResult.Accepted.class);
    cluster.sendCommand(
        new RegionScheduleCommand.TransferLeader(
            region.id(), region.epoch(), Objects.requireNonNull(region.peerOn(id))),
        id(leader()));
    await(() -> leads(victim), 10);
    await(() -> regionInPd().region().peerOn(id) == null && regionInPd().voters().size() == 3, 300);
  }
}
