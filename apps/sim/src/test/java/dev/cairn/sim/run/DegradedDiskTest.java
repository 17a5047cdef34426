package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RegionError;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimDiskHealth;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests where the leaders of three simulated stores move when disks degrade.
@ExtendWith(QuietLogsExtension.class)
final class DegradedDiskTest {
  private static final long MILLISECOND = 1_000_000;
  private static final int REGIONS = 4;

  private final World world = new World();
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          new Trace(world::now, null),
          new SeededRandom(1),
          ClusterTopology.withDefaults(3, REGIONS),
          Mutant.NONE,
          1);
  private final StoreNode busiest;
  private final List<StoreNode> others;

  DegradedDiskTest() {
    cluster.start();
    run(30);
    assertThat(cluster.monitor().convergenceProblem()).isEmpty();
    var sorted =
        cluster.stores().stream()
            .sorted(Comparator.comparingInt(node -> store(node).leaderCount()))
            .toList();
    busiest = sorted.getLast();
    others = sorted.subList(0, 2);
  }

  @AfterEach
  void stop() {
    cluster.killAll();
    assertThat(cluster.violation()).isNull();
  }

  private void run(int seconds) {
    world.runUntil(world.now() + seconds * 1_000L * MILLISECOND);
  }

  private static Store store(StoreNode node) {
    return Objects.requireNonNull(node.store());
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
