package dev.cairn.raft;

import dev.cairn.raft.Message.TimeoutNow;
import dev.cairn.raft.progress.PeerProgress;
import dev.cairn.raft.role.Leader;

/// Leader transfer (thesis 3.10; docs/internals/leader-transfer.md has the safety argument).
///
/// 1. The leader stops proposing and starts a heartbeat round.
/// 2. The target's reply carries its applied index.
/// 3. Once the target has the whole log and has applied the last configuration change, the leader
///    sends TimeoutNow. It need not have applied or persisted anything itself.
///
/// The leader gives up after one election timeout. After TimeoutNow it takes no lease for the rest
/// of its term, because that election does not wait for leases.
final class LeaderTransferHandler {
  private final PeerState state;

  LeaderTransferHandler(PeerState state) {
    this.state = state;
  }

  /// Starts a transfer. Returns false unless this peer leads and the target is another voter.
  boolean transfer(long target) {
    return state.role() instanceof Leader leader && begin(leader, target);
  }

  private boolean begin(Leader leader, long target) {
    PeerProgress progress = leader.progress().get(target);
    if (target == state.self()
        || progress == null
        || !state.configuration().voters().contains(target)) {
      return false;
    }
    if (leader.transfer().target() != target) {
      leader.transfer().begin(target, state.roundStarted() + 1);
      leader.poke();
    }
    return true;
  }

  /// Like [#transfer], but sends TimeoutNow without waiting for the target.
  boolean force(long target) {
    if (state.role() instanceof Leader leader && begin(leader, target)) {
      sendTimeoutNow(leader);
      return true;
    }
    return false;
  }

  /// A peer has replied to an append or a heartbeat.
  void onReply(Leader leader, PeerProgress progress) {
    if (!leader.transfer().isTargetTold() && isReady(leader, progress)) {
      sendTimeoutNow(leader);
    }
  }

  /// The commit index in a reply is capped at the sender's applied index.
  private boolean isReady(Leader leader, PeerProgress progress) {
    return leader.transfer().target() == progress.peer()
        && progress.answeredRound() >= leader.transfer().round()
        && progress.match() == state.log().lastIndex()
        && progress.committed() >= leader.lastChange();
  }

  private void sendTimeoutNow(Leader leader) {
    leader.transfer().told();
    state.out().send(new TimeoutNow(state.self(), leader.transfer().target(), state.term()));
  }

  /// Aborts on timeout. Otherwise resends TimeoutNow, since proposals are blocked if it was lost.
  void tick(Leader leader) {
    if (leader.transfer().tickExpires(state.config().electionTicks())) {
      leader.transfer().abort();
      leader.poke();
    }
    PeerProgress target = leader.progress().get(leader.transfer().target());
    if (target != null && isReady(leader, target)) {
      sendTimeoutNow(leader);
    }
  }

  /// Aborts the transfer if its target is no longer a voter.
  void onConfChange(Leader leader) {
    if (!state.configuration().voters().contains(leader.transfer().target())) {
      leader.transfer().abort();
    }
  }
}
