package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.node.Mutation;
import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.node.PdRoom;
import dev.cairn.sim.node.Shape;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests leader priority and member admission in a PD cluster of three.
@ExtendWith(Quiet.class)
final class PdMembersTest {
  private static final long SECOND = 1_000_000_000L;

  private final World world = new World();
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          new Trace(world::now, null),
          new Chance(7),
          Shape.ordinary(3, 1).withPds(3),
          Mutation.NONE,
          1);

  @BeforeEach
  void clusterServes() {
    cluster.start();
    pass(10);
  }

  @AfterEach
  void end() {
    cluster.switchOff();
  }

  private void pass(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  private PdRoom leader() {
    return Objects.requireNonNull(cluster.pd().room(), "PD serves");
  }

  private String leaderName() {
    return leader().membership().self().name();
  }

  private PdNode follower() {
    return cluster.pd().members().stream()
        .filter(pd -> !pd.machine().name().equals(leaderName()))
        .findFirst()
        .orElseThrow();
  }

  private void prefer(String name, int priority) {
    cluster
        .pd()
        .ask(
            cluster.clients().getFirst(),
            room -> {
              room.roster().setLeaderPriority(name, priority);
              return name;
            },
            _ -> {});
  }

  @Test
  void theMemberWithTheHighestPriorityLeadsAndStays() {
    var preferred = follower().machine().name();
    pass(30);
    prefer(preferred, 5);
    pass(10);
    assertThat(leaderName()).isEqualTo(preferred);
    int term = leader().life();
    pass(120);
    assertThat(leader().life()).isEqualTo(term);
    assertThat(cluster.violation()).isNull();
  }

  @Test
  void oneThatComesBackLeadsAgainOnlyAfterAWhile() {
    var preferred = follower();
    var name = preferred.machine().name();
    prefer(name, 5);
    pass(60);
    preferred.kill();
    pass(5);
    preferred.start();
    pass(20);
    assertThat(leaderName()).isNotEqualTo(name);
    pass(20);
    assertThat(leaderName()).isEqualTo(name);
    assertThat(cluster.violation()).isNull();
  }

  @Test
  void aMemberWhoseDiskWasEmptiedTakesNoPart() {
    var emptied = follower();
    emptied.kill();
    emptied.wipe();
    emptied.start();
    pass(5);
    assertThat(Objects.requireNonNull(cluster.violation()).why())
        .contains("this member's data directory was wiped or restored from an old copy");
  }
}
