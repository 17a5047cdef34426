package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.node.SimPdServices;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.TestClusters;
import dev.cairn.sim.runtime.World;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests leader priority, failover and member admission in a PD cluster of three.
@ExtendWith(QuietLogsExtension.class)
final class PdMembersTest {
  private static final long SECOND = 1_000_000_000L;

  private final World world = new World();
  private final SimulatedCluster cluster =
      TestClusters.of(
          world, 7, ConfigRecords.copy(ClusterTopology.withDefaults(3, 1), Map.of("pds", 3)));

  @BeforeEach
  void startCluster() {
    cluster.start();
    advanceSeconds(10);
  }

  @AfterEach
  void stopCluster() {
    cluster.killAll();
  }

  private void advanceSeconds(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  private SimPdServices leader() {
    return Objects.requireNonNull(cluster.pd().leaderServices(), "PD serves");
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

  private void setPriority(String name, int priority) {
    cluster
        .pd()
        .call(
            cluster.clients().getFirst(),
            services -> {
              services.membershipService().setLeaderPriority(name, priority);
              return name;
            },
            _ -> {});
  }

  @Test
  void theMemberWithTheHighestPriorityLeadsAndStays() {
    var preferred = follower().machine().name();
    advanceSeconds(30);
    setPriority(preferred, 5);
    advanceSeconds(10);
    assertThat(leaderName()).isEqualTo(preferred);
    int term = leader().term();
    advanceSeconds(120);
    assertThat(leader().term()).isEqualTo(term);
    assertThat(cluster.violation()).isNull();
  }

  @Test
  void aRestartedMemberRegainsLeadershipOnlyAfterADelay() {
    var preferred = follower();
    var name = preferred.machine().name();
    setPriority(name, 5);
    advanceSeconds(60);
    preferred.kill();
    advanceSeconds(5);
    preferred.start();
    advanceSeconds(20);
    assertThat(leaderName()).isNotEqualTo(name);
    advanceSeconds(20);
    assertThat(leaderName()).isEqualTo(name);
    assertThat(cluster.violation()).isNull();
  }

  @Test
  void aMemberWithAWipedDiskCannotParticipate() {
    var emptied = follower();
    emptied.kill();
    emptied.wipe();
    emptied.start();
    advanceSeconds(5);
    assertThat(Objects.requireNonNull(cluster.violation()).description())
        .contains("this member's data directory was wiped or restored from an old copy");
  }

  /// It requests a vote under the old id of a member that has since rejoined with a new one.
  @Test
  void aRemovedMemberIsNotifiedAlthoughItReachesOnlyAReplacedMember() {
    var members = cluster.pd().members();
    var leader = members.stream().filter(PdNode::holdsLease).findFirst().orElseThrow();
    var followers = members.stream().filter(pd -> !pd.equals(leader)).toList();
    var removed = followers.getFirst();
    // Lets the client find the leader, since a call to a dead member is not repeated.
    setPriority(leaderName(), 0);
    advanceSeconds(1);
    removed.kill();
    var outcomes = new ArrayList<String>();
    for (var follower : followers) {
      cluster
          .pd()
          .call(
              cluster.clients().getFirst(),
              services -> services.replaceMember(follower.machine().name()),
              outcomes::add);
      advanceSeconds(20);
    }
    assertThat(outcomes).hasSize(2).allMatch(outcome -> outcome.endsWith(" is removed"));
    assertThat(wasNotified(followers.getLast())).isTrue();
    cluster.network().link(removed.machine().number(), leader.machine().number()).cut();
    removed.start();
    advanceSeconds(10);
    assertThat(wasNotified(removed)).isTrue();
  }

  private boolean wasNotified(PdNode member) {
    return cluster.trace().majorEvents().stream()
        .anyMatch(event ->
            event.node().equals(member.machine().name()) && event.text().startsWith("was removed"));
  }

  /// The followers of a silent leader campaign after one to two seconds.
  @Test
  void aLeaderThatCannotReceiveIsReplacedAsSoonAsASilentOne() {
    var members = cluster.pd().members();
    var leader = members.stream().filter(PdNode::holdsLease).findFirst().orElseThrow();
    var followers = members.stream().filter(pd -> !pd.equals(leader)).toList();
    followers.forEach(
        pd -> cluster.network().link(pd.machine().number(), leader.machine().number()).cut());
    world.runUntil(world.now() + 3 * SECOND / 2);
    assertThat(followers).anyMatch(pd -> pd.machine().name().equals(leaderName()));
  }
}
