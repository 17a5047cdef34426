package dev.cairn.multiraft.group;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.Message;

/// Replaces a leader whose store is silent, once the lease that it announced is over.
///
/// A broken connection only decides how soon to try. Safety depends on two facts: the store has
/// been silent for longer than the lease, and the lease was announced by the leader of the current
/// term, which cannot change its setting without losing that term. See
/// docs/internals/lease-reads.md.
///
/// Thread: the group's poller.
final class EarlyElection {
  /// The time that one voter has for its pre-vote before the next one starts.
  private static final int STEPS_PER_TURN = 3;

  private final Group group;
  private long term;
  private long leaderStore;
  private int leaseMillis;

  EarlyElection(Group group) {
    this.group = group;
  }

  /// Records the lease that a message announces. Call it after the node has processed the message.
  void onMessage(GroupMessage.OfRaft message) {
    if (message.leaseMillis() > 0
        && message.message() instanceof Message.Heartbeat
        && message.message().term() == group.term()
        && message.from().id() == group.leader()) {
      term = group.term();
      leaderStore = message.from().store();
      leaseMillis = message.leaseMillis();
    }
  }

  void onStoreSilent(GroupEvent.StoreSilent event) {
    if (leaseMillis == 0 || term != group.term() || event.store() != leaderStore) {
      return;
    }
    long steps = event.stepsAfterLease(leaseMillis);
    if (steps < 0 || !event.isStillSilent().getAsBoolean()) {
      return;
    }
    group.hibernation().wakeUp(group.self().id());
    group.node().leaderLeaseExpired();
    // The first turn starts one step later, so that the other voters are free to vote by then.
    if (steps > 0 && isOwnTurn(steps - 1)) {
      group.node().campaignEarly();
    }
  }

  /// The remaining voters take turns, which avoids split votes. Turns repeat, because a pre-vote is
  /// ignored by a voter that is not free yet and rejected by one with a longer log.
  private boolean isOwnTurn(long step) {
    var others =
        group.stateMachine().otherPeers().stream()
            .filter(peer -> !peer.learner() && peer.store() != leaderStore)
            .toList();
    long rank = others.stream().filter(peer -> order(peer) < order(group.self())).count();
    return step % ((others.size() + 1L) * STEPS_PER_TURN) == rank * STEPS_PER_TURN;
  }

  /// A hash, so that the new leaders of many groups spread over the remaining stores.
  private static long order(PeerRef peer) {
    long mixed = peer.id() * 0x9E3779B97F4A7C15L;
    return (mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L;
  }
}
