package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.Message;
import dev.cairn.raft.RaftConfig;
import dev.cairn.raft.role.RoleKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests when a follower ends its promise to a leader whose store is disconnected.
final class EarlyElectionTest {
  private static final PeerRef SELF = new PeerRef(1, 1, false);
  private static final PeerRef LEADER = new PeerRef(2, 2, false);
  private static final PeerRef OTHER = new PeerRef(4, 4, false);
  private static final long TERM = 6;
  private static final Duration STEP = Duration.ofMillis(50);

  /// The first whole step after 1000 ms and an eighth.
  private static final int LEASE_OVER = 23;

  private final GroupActor<String, String> actor = follower(SELF, OTHER);

  private static GroupActor<String, String> follower(PeerRef peer, PeerRef voter) {
    return FakeFollower.create(
        peer, Map.of("admits", true, "otherPeers", List.of(LEADER, voter)), new ArrayList<>());
  }

  private static void receive(
      GroupActor<String, String> to, PeerRef from, Message message, int lease) {
    var addressed =
        new GroupMessage.OfRaft(3, from, to.group().self(), MessageEpoch.ZERO, message, null, null);
    to.receive(new GroupInput.Event<>(new GroupEvent.FromPeer(addressed.withLease(lease))));
  }

  private static void heartbeat(GroupActor<String, String> to, long term, int lease) {
    var heartbeat = new Message.Heartbeat(LEADER.id(), to.group().self().id(), term, 0, 0, 1);
    receive(to, LEADER, heartbeat, lease);
  }

  private static void disconnect(
      GroupActor<String, String> to, PeerRef peer, int steps, boolean silent) {
    var event = new GroupEvent.StoreSilent(peer.store(), steps, 0, STEP, () -> silent);
    to.receive(new GroupInput.Event<>(event));
  }

  private boolean grantsVote() {
    var request =
        new Message.VoteRequest(
            OTHER.id(),
            SELF.id(),
            actor.group().term() + 1,
            false,
            RaftConfig.INITIAL_INDEX,
            RaftConfig.INITIAL_TERM,
            false,
            0,
            0);
    receive(actor, OTHER, request, 0);
    return actor.group().status().vote() == OTHER.id();
  }

  @Test
  void votesOnlyAfterTheAnnouncedLeaseAndItsMargin() {
    heartbeat(actor, TERM, 1_000);
    disconnect(actor, LEADER, LEASE_OVER - 1, true);
    assertThat(grantsVote()).isFalse();
    disconnect(actor, LEADER, LEASE_OVER, true);
    assertThat(grantsVote()).isTrue();
  }

  @Test
  void keepsItsPromiseToALeaderThatAnnouncesNoLease() {
    heartbeat(actor, TERM, 0);
    disconnect(actor, LEADER, 60, true);
    assertThat(grantsVote()).isFalse();
  }

  /// The leader's store may have restarted with a longer lease or an older release.
  @Test
  void anAnnouncementHoldsOnlyForItsTerm() {
    heartbeat(actor, TERM, 1_000);
    heartbeat(actor, TERM + 1, 0);
    heartbeat(actor, TERM, 1_000);
    disconnect(actor, LEADER, 60, true);
    assertThat(grantsVote()).isFalse();
  }

  @Test
  void ignoresOtherStoresAndOutdatedReports() {
    heartbeat(actor, TERM, 1_000);
    disconnect(actor, OTHER, LEASE_OVER, true);
    disconnect(actor, LEADER, LEASE_OVER, false);
    assertThat(grantsVote()).isFalse();
  }

  @Test
  void aLaterHeartbeatRenewsThePromise() {
    heartbeat(actor, TERM, 1_000);
    disconnect(actor, LEADER, LEASE_OVER, true);
    heartbeat(actor, TERM, 1_000);
    assertThat(grantsVote()).isFalse();
  }

  @Test
  void theRemainingVotersCampaignInTurn() {
    assertThat(List.of(firstCampaign(actor), firstCampaign(follower(OTHER, SELF))))
        .containsExactlyInAnyOrder(LEASE_OVER + 1, LEASE_OVER + 4);
  }

  private static int firstCampaign(GroupActor<String, String> follower) {
    heartbeat(follower, TERM, 1_000);
    int steps = 0;
    while (follower.group().status().role() == RoleKind.FOLLOWER && steps < 60) {
      disconnect(follower, LEADER, ++steps, true);
    }
    return steps;
  }
}
