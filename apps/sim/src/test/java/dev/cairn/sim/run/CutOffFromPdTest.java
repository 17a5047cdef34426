package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.SimNetwork.Link;
import dev.cairn.sim.runtime.World;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests where the leaders of three simulated stores move when stores lose their connection to PD.
@Tag("full")
final class CutOffFromPdTest extends ThreeStoresFixture {

  private static final int REGIONS = 4;

  CutOffFromPdTest() {
    super(ClusterTopology.withDefaults(3, REGIONS), CutOffFromPdTest::settle);
  }

  private static void settle(World world, SimulatedCluster cluster) {
    run(world, 30);
    // A simulated store starts asking PD for timestamps with its first transactional request.
    cluster.stores().forEach(node -> assertThat(node.serveTxn(_ -> {})).isTrue());
    run(world, 15);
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
