package dev.cairn.raft.story;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.raft.Message;
import dev.cairn.raft.RaftConfig;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.membership.MembershipChange.Kind;
import dev.cairn.raft.role.RoleKind;
import org.junit.jupiter.api.Test;

/// Leader leases (thesis 6.4.1), including restarts, leader transfers and conf changes.
class LeaseStoryTest {
  private static Cluster clusterWithLeader() {
    Cluster cluster = Cluster.of(1, 2, 3);
    cluster.elect(1);
    cluster.ticks(2);
    assertThat(cluster.node(1).leaseAllowed()).isTrue();
    return cluster;
  }

  private static Message.VoteRequest voteRequest(long from, long to, boolean pre) {
    return new Message.VoteRequest(from, to, 7, pre, 100, 6, false, 5, 5);
  }

  @Test
  void leaseNeedsALeaderThatCommittedInItsTerm() {
    Cluster cluster = Cluster.of(1, 2, 3);
    cluster.hold(message -> message instanceof Message.Append);
    cluster.elect(1);
    assertThat(cluster.node(1).leaseAllowed()).isFalse();
    cluster.releaseHeld();
    assertThat(cluster.node(1).leaseAllowed()).isTrue();
    assertThat(cluster.node(2).leaseAllowed()).isFalse();
  }

  @Test
  void voterWithholdsItsVoteDuringTheLease() {
    Cluster cluster = clusterWithLeader();
    cluster.isolate(1);
    cluster.ticksOf(2, 9);
    cluster.clearSent();
    cluster.node(2).step(voteRequest(3, 2, true));
    cluster.node(2).step(voteRequest(3, 2, false));
    cluster.settle();
    assertThat(cluster.sent(Message.VoteReply.class)).isEmpty();
    assertThat(cluster.node(2).term()).isEqualTo(6);
    cluster.ticksOf(2, 1);
    cluster.node(2).step(voteRequest(3, 2, true));
    cluster.settle();
    assertThat(cluster.sent(Message.VoteReply.class)).anyMatch(reply -> !reply.rejected());
  }

  @Test
  void voterRespectsALeaseLongerThanItsElectionTimeout() {
    Cluster cluster = clusterWithLeader();
    cluster.isolate(1);
    cluster.node(2).respectLease(40);
    cluster.clearSent();
    cluster.ticksOf(2, 39);
    cluster.node(2).step(voteRequest(3, 2, true));
    cluster.node(2).step(voteRequest(3, 2, false));
    cluster.settle();
    assertThat(cluster.sent()).isEmpty();
    cluster.ticksOf(2, 1);
    cluster.node(2).step(voteRequest(3, 2, true));
    cluster.settle();
    assertThat(cluster.sent(Message.VoteReply.class)).anyMatch(reply -> !reply.rejected());
  }

  @Test
  void aLeaderThatCannotReceiveHandsOverWhenItStepsDown() {
    Cluster cluster = clusterWithLeader();
    cluster.drop(message -> message.to() == 1);
    cluster.node(1).stepDownIfSilent(peer -> peer == 2);
    cluster.assertLeader(1);
    cluster.node(1).stepDownIfSilent(_ -> true);
    cluster.settle();
    cluster.assertFollower(1);
    assertThat(cluster.node(2).role()).isEqualTo(RoleKind.LEADER);
  }

  @Test
  void aPreVoteFromTheLeaderEndsItsLease() {
    Cluster cluster = clusterWithLeader();
    cluster.node(2).respectLease(40);
    cluster.node(3).respectLease(40);
    cluster.drop(message -> message.to() == 1 || message instanceof Message.TimeoutNow);
    cluster.node(1).stepDownIfSilent(_ -> true);
    cluster.settle();
    cluster.ticks(7);
    assertThat(cluster.node(2).role()).isEqualTo(RoleKind.LEADER);
  }

  @Test
  void restartedVoterRespectsAPossibleLease() {
    Cluster cluster = clusterWithLeader();
    cluster.crash(2);
    cluster.isolate(1);
    cluster.restart(2);
    cluster.clearSent();
    assertThat(cluster.node(2).campaign()).as("its own vote is one, too").isFalse();
    cluster.node(2).step(voteRequest(3, 2, true));
    cluster.node(2).step(voteRequest(3, 2, false));
    cluster.ticksOf(2, 9);
    cluster.node(2).step(voteRequest(3, 2, false));
    cluster.settle();
    assertThat(cluster.sent(Message.VoteReply.class)).isEmpty();
    cluster.ticksOf(2, 1);
    cluster.node(2).step(voteRequest(3, 2, false));
    cluster.settle();
    assertThat(cluster.sent(Message.VoteReply.class)).anyMatch(reply -> !reply.rejected());
  }

  @Test
  void leaseIsRespectedAcrossATermChange() {
    Cluster cluster = clusterWithLeader();
    cluster.isolate(1);
    // A higher term does not end the old leader's lease.
    cluster.node(2).step(new Message.VoteReply(3, 2, 9, true, true, 5, 5));
    assertThat(cluster.node(2).term()).isEqualTo(9);
    cluster.clearSent();
    cluster.node(2).step(new Message.VoteRequest(3, 2, 10, false, 100, 6, false, 5, 5));
    cluster.settle();
    assertThat(cluster.sent(Message.VoteReply.class)).isEmpty();
    assertThat(cluster.node(2).campaign()).isFalse();
  }

  @Test
  void aSoleVoterThatRestartsNeedNotWait() {
    Cluster cluster = Cluster.of(1);
    cluster.elect(1);
    cluster.crash(1);
    cluster.restart(1);
    cluster.ticks(1);
    cluster.assertLeader(1);
  }

  @Test
  void soleVoterWithAPendingConfChangeWaits() {
    Cluster cluster = Cluster.of(1).withUninitialized(2);
    cluster.elect(1);
    cluster.change(1, Kind.ADD_VOTER, 2);
    cluster.ticks(4);
    assertThat(cluster.node(1).configuration()).hasToString("voters=(1 2)");
    // The state machine was not flushed, so it restarts as the sole voter with the change still in
    // its log.
    cluster.crash(1, 2);
    cluster.restart(1);
    assertThat(cluster.node(1).campaign()).isFalse();
    cluster.ticks(30);
    assertThat(cluster.node(1).role()).isNotEqualTo(RoleKind.LEADER);
  }

  @Test
  void leaderTransferDisablesTheLeaseForTheTerm() {
    Cluster cluster = clusterWithLeader();
    cluster.drop(message -> message instanceof Message.TimeoutNow);
    cluster.node(1).transferLeader(2);
    assertThat(cluster.node(1).leaseAllowed()).isFalse();
    cluster.settle();
    assertThat(cluster.sent(Message.TimeoutNow.class)).hasSize(1);
    cluster.ticks(12);
    cluster.assertLeader(1);
    assertThat(cluster.node(1).status().transferTarget()).as("given up").isZero();
    assertThat(cluster.node(1).leaseAllowed()).as("TimeoutNow may arrive late").isFalse();
  }

  @Test
  void transferAbortedBeforeTimeoutNowKeepsTheLease() {
    Cluster cluster = clusterWithLeader();
    cluster.isolate(2);
    cluster.propose(1, "a");
    cluster.node(1).transferLeader(2);
    assertThat(cluster.node(1).leaseAllowed()).isFalse();
    cluster.ticks(12);
    assertThat(cluster.sent(Message.TimeoutNow.class)).isEmpty();
    assertThat(cluster.node(1).leaseAllowed()).isTrue();
  }

  @Test
  void transferCampaignIgnoresTheLease() {
    Cluster cluster = clusterWithLeader();
    cluster.node(1).transferLeader(2);
    cluster.settle();
    cluster.assertLeader(2);
  }

  @Test
  void noLeaseDuringAConfChange() {
    Cluster cluster = clusterWithLeader();
    cluster.isolate(1);
    cluster.change(1, Kind.REMOVE, 3);
    assertThat(cluster.node(1).leaseAllowed()).isFalse();
    cluster.dropNothing();
    cluster.ticks(4);
    assertThat(cluster.node(1).configuration()).hasToString("voters=(1 2)");
    assertThat(cluster.node(1).leaseAllowed()).isTrue();
  }

  @Test
  void noLeaseWithoutPreVoteOrCheckQuorum() {
    RaftConfig unguarded =
        new RaftConfig(10, 2, 1 << 20, 256, 1 << 20, 1 << 20, false, false, false);
    Cluster cluster = Cluster.with(unguarded, ConfState.ofVoters(1, 2, 3));
    cluster.elect(1);
    assertThat(cluster.node(1).leaseAllowed()).isFalse();
  }
}
