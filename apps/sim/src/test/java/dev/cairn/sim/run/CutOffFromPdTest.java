package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimNetwork.Link;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests where the leaders of three simulated stores move when stores lose their connection to PD.
@ExtendWith(QuietLogsExtension.class)
final class CutOffFromPdTest {
  private static final long SECOND = 1_000_000_000L;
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

  CutOffFromPdTest() {
    cluster.start();
    run(30);
    // A simulated store starts asking PD for timestamps with its first transactional request.
    cluster.stores().forEach(node -> assertThat(node.serveTxn(_ -> {})).isTrue());
    run(15);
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
    world.runUntil(world.now() + seconds * SECOND);
  }

  private static Store store(StoreNode node) {
    return Objects.requireNonNull(node.store());
  }

  private void changeLinksToPd(StoreNode node, Consumer<Link> change) {
    for (var member : cluster.pd().members()) {
      change.accept(cluster.network().link(node.machine().number(), member.machine().number()));
      change.accept(cluster.network().link(member.machine().number(), node.machine().number()));
    }
  }

  @Test
  void leadersLeaveTheStoreAndReturnOnceItReachesPd() {
    changeLinksToPd(busiest, Link::cut);
    run(12);
    assertThat(store(busiest).leaderCount()).isZero();
    assertThat(others.stream().mapToInt(node -> store(node).leaderCount()).sum())
        .isEqualTo(REGIONS);

    changeLinksToPd(busiest, Link::reconnect);
    run(15);
    changeLinksToPd(others.getFirst(), Link::cut);
    changeLinksToPd(others.getLast(), Link::cut);
    run(12);
    assertThat(store(busiest).leaderCount()).isEqualTo(REGIONS);
  }

  @Test
  void aStoppingStorePrefersAStoreThatReachesPd() {
    changeLinksToPd(others.getFirst(), Link::cut);
    run(12);
    store(busiest).transferAllLeaders();
    int elections = cluster.monitor().elections();
    int leaders = store(busiest).leaderCount();
    run(1);
    assertThat(store(others.getLast()).leaderCount()).isEqualTo(REGIONS);
    assertThat(cluster.monitor().elections()).isEqualTo(elections + leaders);
  }

  @Test
  void leadersStayWhileNoStoreReachesPdAndWhileTheyReconnect() {
    int elections = cluster.monitor().elections();
    cluster.stores().forEach(node -> changeLinksToPd(node, Link::cut));
    run(60);
    assertThat(cluster.monitor().elections()).isEqualTo(elections);

    others.forEach(node -> changeLinksToPd(node, Link::reconnect));
    run(4);
    changeLinksToPd(busiest, Link::reconnect);
    run(15);
    assertThat(cluster.monitor().elections()).isEqualTo(elections);
  }
}
