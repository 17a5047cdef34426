package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RegionError;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.SimDiskHealth;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests where the leaders of three simulated stores move when disks degrade.
@Tag("full")
final class DegradedDiskTest extends ThreeStoresFixture {
  private static final long MILLISECOND = 1_000_000;
  private static final int REGIONS = 4;

  DegradedDiskTest() {
    super(ClusterTopology.withDefaults(3, REGIONS), (world, _) -> run(world, 30));
  }

  private static SimDiskHealth disk(StoreNode node) {
    return node.machine().disk().health();
  }

  private static void degrade(StoreNode node, String fault) {
    switch (fault) {
      case "syncs hang" -> disk(node).hangSyncs();
      case "reads hang" -> disk(node).hangReads();
      default ->
          disk(node)
              .setSyncLatency(
                  Long.parseLong(fault) * MILLISECOND,
                  Long.parseLong(fault) * MILLISECOND * 11 / 10);
    }
  }

  @ParameterizedTest
  @CsvSource({"syncs hang, 2", "reads hang, 2", "200, 5"})
  void leadersLeaveWithoutPdAndTheStoreRejoins(String fault, int seconds) {
    cluster.pd().members().forEach(PdNode::kill);
    long region = store(busiest).leaderRegions().getFirst().region().id();
    degrade(busiest, fault);
    run(seconds);
    assertThat(others.stream().mapToInt(node -> store(node).leaderCount()).sum())
        .isEqualTo(REGIONS);
    assertThat(store(busiest).redirect(region))
        .isInstanceOfSatisfying(
            RegionError.NotLeader.class, error -> assertThat(error.leader()).isNotNull());

    disk(busiest).heal();
    run(8);
    assertThat(store(busiest).redirect(region)).isNull();
    assertThat(store(busiest).health().state().score()).isOne();
    degrade(others.getFirst(), fault);
    run(seconds);
    assertThat(store(busiest).leaderCount() + store(others.getLast()).leaderCount())
        .isEqualTo(REGIONS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"syncs hang", "reads hang", "70", "200", "1500"})
  void leadersStayWhenAllDisksDegradeAndRecoverTogether(String fault) {
    int elections = cluster.monitor().elections();
    cluster.stores().forEach(node -> degrade(node, fault));
    run(25);
    assertThat(store(busiest).health().state().isDegraded()).isTrue();
    cluster.stores().forEach(node -> disk(node).heal());
    run(10);
    assertThat(cluster.monitor().elections()).isEqualTo(elections);
    assertThat(cluster.stores()).allMatch(StoreNode::isRunning);
  }

  @ParameterizedTest
  @ValueSource(strings = {"syncs hang", "200"})
  void leadersStayWithoutAHealthyQuorum(String fault) {
    others.getFirst().kill(false);
    run(25);
    int leaders = store(busiest).leaderCount();
    degrade(busiest, fault);
    run(15);
    assertThat(store(busiest).leaderCount()).isEqualTo(leaders);
  }
}
