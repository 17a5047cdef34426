package dev.cairn.raft.story;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.raft.ProposeResult.Accepted;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.membership.MembershipChange;
import dev.cairn.raft.membership.MembershipChange.Change;
import dev.cairn.raft.membership.MembershipChange.Kind;
import dev.cairn.raft.membership.MembershipChange.Transition;
import dev.cairn.raft.quorum.PeerSet;
import dev.cairn.raft.role.RoleKind;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Unsafe recovery: most voters have failed permanently, and a survivor is forced to lead without
/// them.
class LostQuorumStoryTest {
  private static MembershipChange demoting(long... lost) {
    var changes = Arrays.stream(lost).mapToObj(id -> new Change(Kind.ADD_LEARNER, id)).toList();
    return new MembershipChange(changes, Transition.AUTO);
  }

  @Test
  void lastOfThreeContinuesWithItsWholeLog() {
    Cluster cluster = Cluster.of(1, 2, 3);
    cluster.elect(2);
    cluster.propose(2, "a");
    cluster.ticks(3);
    cluster.crash(2, 3);
    cluster.ticks(50);
    assertThat(cluster.node(1).role()).isNotEqualTo(RoleKind.LEADER);

    assertThat(cluster.node(1).forceLeader(PeerSet.of(2, 3))).isTrue();
    cluster.ticks(25);
    cluster.assertLeader(1);
    assertThat(cluster.change(1, demoting(2, 3))).isInstanceOf(Accepted.class);
    cluster.ticks(3);
    assertThat(cluster.node(1).configuration()).hasToString("voters=(1) learners=(2 3)");
    assertThat(cluster.node(1).forceLeader(PeerSet.of(2, 3)))
        .as("forcing is no longer needed")
        .isFalse();
    cluster.propose(1, "b");
    assertThat(cluster.member(1).applied()).containsExactly("a", "b");
  }

  /// Peer 1 has an entry that it committed with the failed peers only.
  @Test
  void survivorWithTheShorterLogCannotWin() {
    Cluster cluster = Cluster.of(1, 2, 3, 4, 5);
    cluster.elect(5);
    cluster.isolate(2);
    cluster.propose(5, "a");
    cluster.dropNothing();
    cluster.crash(3, 4, 5);
    PeerSet lost = PeerSet.of(3, 4, 5);

    assertThat(cluster.node(2).forceLeader(lost)).isTrue();
    cluster.ticks(60);
    assertThat(cluster.node(2).role()).isNotEqualTo(RoleKind.LEADER);
    cluster.restart(2);
    assertThat(cluster.node(1).forceLeader(lost)).isTrue();
    cluster.ticks(60);
    cluster.assertLeader(1);
    cluster.change(1, demoting(3, 4, 5));
    cluster.ticks(6);
    for (long id = 1; id <= 2; id++) {
      assertThat(cluster.member(id).applied()).containsExactly("a");
      assertThat(cluster.node(id).configuration()).hasToString("voters=(1 2) learners=(3 4 5)");
    }
  }

  @Test
  void forcingHasNoEffectIfTheSurvivorsHaveAQuorum() {
    Cluster cluster = Cluster.of(1, 2, 3);
    assertThat(cluster.node(1).forceLeader(PeerSet.of(3))).isFalse();
    cluster.crash(2, 3);
    cluster.ticks(60);
    assertThat(cluster.node(1).role()).isNotEqualTo(RoleKind.LEADER);
  }

  /// All incoming voters have failed; the survivor was being demoted.
  @Test
  void aJointChangeIsLeftFirst() {
    Cluster cluster =
        Cluster.of(1, 2, 3).withUninitialized(4).withUninitialized(5).withUninitialized(6);
    cluster.elect(2);
    cluster.propose(2, "a");
    for (long id = 4; id <= 6; id++) {
      cluster.change(2, Kind.ADD_LEARNER, id);
      cluster.ticks(6);
    }
    cluster.change(
        2,
        new MembershipChange(
            List.of(
                new Change(Kind.ADD_VOTER, 4),
                new Change(Kind.ADD_VOTER, 5),
                new Change(Kind.ADD_VOTER, 6),
                new Change(Kind.ADD_LEARNER, 1),
                new Change(Kind.ADD_LEARNER, 2),
                new Change(Kind.ADD_LEARNER, 3)),
            Transition.EXPLICIT_JOINT));
    cluster.ticks(3);
    assertThat(cluster.node(1).configuration().isJoint()).isTrue();
    cluster.crash(2, 3, 4, 5, 6);

    PeerSet lost = PeerSet.of(2, 3, 4, 5, 6);
    assertThat(cluster.node(1).forceLeader(lost)).isTrue();
    cluster.ticks(25);
    cluster.assertLeader(1);
    cluster.change(1, MembershipChange.LEAVE_JOINT);
    cluster.ticks(3);
    assertThat(cluster.node(1).configuration()).hasToString("voters=(4 5 6) learners=(1 2 3)");
    cluster.assertLeader(1);
    cluster.change(
        1,
        new MembershipChange(
            List.of(
                new Change(Kind.ADD_VOTER, 1),
                new Change(Kind.ADD_LEARNER, 4),
                new Change(Kind.ADD_LEARNER, 5),
                new Change(Kind.ADD_LEARNER, 6)),
            Transition.AUTO));
    cluster.ticks(3);
    assertThat(cluster.node(1).configuration()).hasToString("voters=(1) learners=(2 3 4 5 6)");
    cluster.propose(1, "b");
    assertThat(cluster.member(1).applied()).containsExactly("a", "b");
  }

  @Test
  void forcingIsLostOnRestartAndCanBeRepeated() {
    Cluster cluster = Cluster.of(1, 2, 3);
    cluster.elect(2);
    cluster.propose(2, "a");
    cluster.crash(2, 3);
    cluster.node(1).forceLeader(PeerSet.of(2, 3));
    cluster.ticks(25);
    cluster.assertLeader(1);
    cluster.propose(1, "b");
    cluster.crash(1);
    cluster.restart(1);
    cluster.ticks(60);
    assertThat(cluster.node(1).role()).isNotEqualTo(RoleKind.LEADER);
    cluster.node(1).forceLeader(PeerSet.of(2, 3));
    cluster.ticks(25);
    cluster.change(1, demoting(2, 3));
    cluster.ticks(3);
    assertThat(cluster.member(1).applied()).containsExactly("a", "b");
    assertThat(cluster.node(1).configuration()).hasToString("voters=(1) learners=(2 3)");
  }

  @Test
  void aLearnerTakesOverWhereNoVoterIsLeft() {
    Cluster cluster = Cluster.with(Cluster.CONFIG, ConfState.of(PeerSet.of(1, 2), PeerSet.of(3)));
    cluster.elect(1);
    cluster.propose(1, "a");
    cluster.ticks(3);
    cluster.crash(1, 2);
    assertThat(cluster.node(3).forceLeader(PeerSet.of(1, 2))).isTrue();
    cluster.ticks(25);
    cluster.assertLeader(3);
    assertThat(cluster.member(3).applied()).containsExactly("a");
  }
}
