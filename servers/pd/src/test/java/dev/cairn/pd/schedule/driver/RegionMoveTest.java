package dev.cairn.pd.schedule.driver;

import static dev.cairn.pd.schedule.rule.PlacementRule.Role.FOLLOWER;
import static dev.cairn.pd.schedule.rule.PlacementRule.Role.LEADER;
import static dev.cairn.pd.schedule.rule.PlacementRule.Role.LEARNER;
import static dev.cairn.pd.schedule.rule.PlacementRule.Role.VOTER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.rule.PlacementRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// An administrator moves a Region that starts on the stores 1 (its leader), 2 and 3.
final class RegionMoveTest {
  private final MultiRegionCluster cluster =
      new MultiRegionCluster(7, 1, 10)
          .configure(
              Map.of(
                  "replica-schedule-limit",
                  "0",
                  "leader-schedule-limit",
                  "0",
                  "region-schedule-limit",
                  "0"))
          .run(Duration.ofSeconds(1));

  private void move(Map<Long, PlacementRule.Role> roles) {
    run(new AdminOperatorRequest.MoveRegion(new TreeMap<>(roles)));
  }

  private void run(AdminOperatorRequest request) {
    long region = cluster.regions().getFirst().id();
    cluster.driver().withCoordinator(scheduling -> scheduling.startOperator(region, request));
    cluster.run(Duration.ofMinutes(1));
    assertThat(Objects.requireNonNull(cluster.driver().operator(region)).state())
        .isEqualTo(OperatorStatus.State.SUCCESS);
  }

  private void assertPeers(long leader, List<Long> voters, List<Long> learners) {
    var region = cluster.regions().getFirst();
    assertThat(Objects.requireNonNull(region.leader()).store()).isEqualTo(leader);
    assertThat(region.voters()).map(Peer::store).containsExactlyInAnyOrderElementsOf(voters);
    assertThat(region.learners()).map(Peer::store).containsExactlyInAnyOrderElementsOf(learners);
  }

  @Test
  void allPeersAreReplaced() {
    move(Map.of(4L, FOLLOWER, 5L, VOTER, 6L, LEADER, 7L, LEARNER));
    assertPeers(6, List.of(4L, 5L, 6L), List.of(7L));
  }

  @Test
  void aRegionGrowsAndShrinks() {
    move(Map.of(1L, VOTER, 2L, VOTER, 3L, VOTER, 4L, VOTER, 5L, LEARNER, 6L, LEARNER));
    assertPeers(1, List.of(1L, 2L, 3L, 4L), List.of(5L, 6L));
    move(Map.of(5L, VOTER));
    assertPeers(5, List.of(5L), List.of());
  }

  @Test
  void aRegionWithOneVoterMoves() {
    move(Map.of(1L, VOTER));
    move(Map.of(2L, VOTER));
    assertPeers(2, List.of(2L), List.of());
    move(Map.of(3L, FOLLOWER, 4L, LEADER, 5L, LEARNER));
    assertPeers(4, List.of(3L, 4L), List.of(5L));
  }

  @Test
  void theOnlyVoterMoves() {
    move(Map.of(1L, VOTER, 2L, VOTER));
    run(new AdminOperatorRequest.MovePeer(1, 3));
    move(Map.of(3L, VOTER, 5L, LEARNER));
    run(new AdminOperatorRequest.MovePeer(3, 4));
    assertPeers(4, List.of(4L), List.of(5L));
  }

  @Test
  void aFollowerHandsOverItsLeadership() {
    move(Map.of(1L, FOLLOWER, 2L, FOLLOWER, 3L, VOTER));
    assertPeers(3, List.of(1L, 2L, 3L), List.of());
  }
}
