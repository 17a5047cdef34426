package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.SimNetwork.Link;
import dev.cairn.sim.runtime.SimProcess;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests after how many ticks of virtual time the leaders of a failed store are replaced. The lease
/// lasts 4 ticks, the election timeout at least 10, and a store sends a message every 2.
final class FailoverTest extends ThreeStoresFixture {
  private static final int REGIONS = 8;
  private static final ClusterTopology TOPOLOGY = ClusterTopology.withDefaults(3, REGIONS);

  FailoverTest() {
    super(TOPOLOGY, (world, _) -> world.runUntil(world.now() + 300 * TOPOLOGY.tick().toNanos()));
  }

  private void runTicks(int ticks) {
    world.runUntil(world.now() + ticks * TOPOLOGY.tick().toNanos());
  }

  private int leadersOnOthers() {
    return others.stream().mapToInt(node -> store(node).leaderCount()).sum();
  }

  private void changeLinks(List<StoreNode> nodes, Consumer<Link> change) {
    for (var node : nodes) {
      change.accept(link(busiest, node));
      change.accept(link(node, busiest));
    }
  }

  private Link link(StoreNode from, StoreNode to) {
    return cluster.network().link(from.machine().number(), to.machine().number());
  }

  private static SimProcess process(StoreNode node) {
    return Objects.requireNonNull(node.process());
  }

  /// The Regions are hibernated otherwise.
  private void wakeRegionsIf(boolean active) {
    if (active) {
      store(busiest).leaderRegions().forEach(view -> busiest.takeChecksum(view.region().id()));
      runTicks(1);
    }
  }

  @Test
  void aKilledStoreIsReplacedBeforeTheElectionTimeout() {
    busiest.kill(false);
    runTicks(8);
    assertThat(leadersOnOthers()).isEqualTo(REGIONS);
  }

  @Test
  void aStoreThatRefusesConnectionsIsReplacedOnlyAfterItsLease() {
    int before = leadersOnOthers();
    changeLinks(others, Link::refuse);
    runTicks(4);
    assertThat(leadersOnOthers()).isEqualTo(before);
    runTicks(4);
    assertThat(leadersOnOthers()).isEqualTo(REGIONS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSilentStoreIsReplacedBeforeTheElectionTimeout(boolean active) {
    wakeRegionsIf(active);
    int before = leadersOnOthers();
    changeLinks(others, Link::cut);
    runTicks(4);
    assertThat(leadersOnOthers()).isEqualTo(before);
    runTicks(5);
    assertThat(leadersOnOthers()).isEqualTo(REGIONS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFrozenStoreIsReplacedBeforeTheElectionTimeout(boolean active) {
    wakeRegionsIf(active);
    process(busiest).pause();
    runTicks(9);
    assertThat(leadersOnOthers()).isEqualTo(REGIONS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoreThatCannotReceiveIsReplacedAsSoonAsASilentOne(boolean active) {
    wakeRegionsIf(active);
    others.forEach(node -> link(node, busiest).cut());
    runTicks(9);
    assertThat(leadersOnOthers()).isEqualTo(REGIONS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoreThatOnlyRefusesIncomingConnectionsIsReplacedAfterItsLease(boolean active) {
    wakeRegionsIf(active);
    others.forEach(node -> link(node, busiest).refuse());
    runTicks(8);
    assertThat(leadersOnOthers()).isEqualTo(REGIONS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShortPauseCausesNoElection(boolean active) {
    wakeRegionsIf(active);
    int elections = cluster.monitor().elections();
    process(busiest).pause();
    runTicks(4);
    process(busiest).resume();
    runTicks(30);
    assertThat(cluster.monitor().elections()).isEqualTo(elections);
  }

  /// As on an overloaded machine, the leader gets no CPU for longer than a silent store is given,
  /// and the followers get little.
  @Test
  void starvedFollowersDoNotCountTheirOwnPauses() {
    wakeRegionsIf(true);
    int elections = cluster.monitor().elections();
    process(busiest).pause();
    for (int i = 0; i < 3; i++) {
      others.forEach(node -> process(node).pause());
      runTicks(2);
      others.forEach(node -> process(node).resume());
      runTicks(1);
    }
    process(busiest).resume();
    runTicks(30);
    assertThat(cluster.monitor().elections()).isEqualTo(elections);
  }

  @Test
  void oneBrokenConnectionCausesNoElection() {
    int elections = cluster.monitor().elections();
    changeLinks(others.subList(0, 1), Link::refuse);
    runTicks(30);
    assertThat(cluster.monitor().elections()).isEqualTo(elections);
  }

  @Test
  void aReconnectedStoreCountsAsSilentAgain() {
    int before = leadersOnOthers();
    changeLinks(others, Link::refuse);
    runTicks(2);
    changeLinks(others, Link::reconnect);
    runTicks(3);
    changeLinks(others, Link::cut);
    runTicks(5);
    assertThat(leadersOnOthers()).isEqualTo(before);
  }

  @Test
  void heartbeatsRenewTheLeaseWithoutAGap() {
    // With a peer down, no Region hibernates.
    others.getFirst().kill(false);
    runTicks(30);
    long region = store(busiest).leaderRegions().getFirst().region().id();
    long end = world.now() + 100 * TOPOLOGY.tick().toNanos();
    assertThat(world.runUntil(() -> !store(busiest).hasValidLease(region), end)).isFalse();
  }
}
