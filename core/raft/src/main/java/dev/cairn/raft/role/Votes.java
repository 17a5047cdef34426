package dev.cairn.raft.role;

import dev.cairn.raft.quorum.Joint;
import dev.cairn.raft.quorum.Vote;
import dev.cairn.raft.quorum.VoteResult;
import java.util.HashMap;
import java.util.Map;

/// The votes of one election or pre-vote. Only a peer's first response counts.
public final class Votes {
  private final Map<Long, Vote> votes = new HashMap<>();

  /// Records a peer's vote.
  public void record(long peer, boolean granted) {
    votes.putIfAbsent(peer, granted ? Vote.GRANTED : Vote.REJECTED);
  }

  /// Tallies the votes.
  public VoteResult result(Joint quorum) {
    return quorum.result(peer -> votes.getOrDefault(peer, Vote.MISSING));
  }
}
