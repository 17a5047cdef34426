package dev.cairn.raft;

import dev.cairn.raft.Message.ReadIndexReply;
import dev.cairn.raft.Message.ReadIndexRequest;
import dev.cairn.raft.read.LeaderReads.Read;
import dev.cairn.raft.role.Candidate;
import dev.cairn.raft.role.Follower;
import dev.cairn.raft.role.Leader;
import dev.cairn.raft.role.PreCandidate;

/// Handles read index requests, which give linearizable reads without a log entry (thesis 6.4).
///
/// On the leader a read waits for an entry of the current term to commit, and for a heartbeat round
/// that starts after it. A follower forwards it to the leader. [LeaderReplication] starts and
/// confirms the rounds.
final class ReadIndexHandler {
  private final PeerState state;

  ReadIndexHandler(PeerState state) {
    this.state = state;
  }

  void readIndex(long id) {
    boolean queued =
        switch (state.role()) {
          case Leader leader -> enqueue(leader, new Read(state.self(), id));
          case Follower follower -> follower.leader() != 0 && forward(follower, id);
          case PreCandidate _, Candidate _ -> false;
        };
    if (!queued) {
      state.out().dropRead(id);
    }
  }

  private static boolean enqueue(Leader leader, Read read) {
    leader.poke();
    return leader.reads().add(read);
  }

  private boolean forward(Follower follower, long id) {
    if (!follower.reads().add(id)) {
      return false;
    }
    state.sendAfterTermVoteDurable(
        new ReadIndexRequest(state.self(), follower.leader(), state.term(), id));
    return true;
  }

  void onRequest(ReadIndexRequest message) {
    if (state.role() instanceof Leader leader) {
      enqueue(leader, new Read(message.from(), message.id()));
    }
  }

  void onReply(ReadIndexReply message) {
    if (state.role() instanceof Follower follower && follower.reads().remove(message.id())) {
      state.out().read(new ReadReady(message.id(), message.index()));
    }
  }

  /// A lease is safe only if voters respect it and this leader has not enabled an election that
  /// ignores it. A leader transfer does that, and so can a conf change that leaves a single voter.
  boolean leaseAllowed() {
    return state.role() instanceof Leader leader
        && state.config().hasLeaderStickiness()
        && state.hasCommittedInTerm(leader)
        && state.effectiveConfiguration().isVoter(state.self())
        && !leader.transfer().isActive()
        && !leader.transfer().anybodyTold()
        && !state.log().hasPendingChange();
  }
}
