package dev.cairn.raft;

import java.util.function.LongUnaryOperator;

/// Application preferences that can delay elections and commits but never affect safety. Called on
/// the node's thread.
public interface RaftPolicy {
  /// Plain Raft.
  RaftPolicy NONE = new RaftPolicy() {};

  /// Whether another peer should lead. This peer then ignores TimeoutNow, and campaigns on its
  /// timer only after six election timeouts without a leader. It still votes.
  default boolean avoidsLeadership() {
    return false;
  }

  /// The highest index that the leader may commit. Called on every acknowledgement and tick.
  ///
  /// @param quorumIndex the highest index that is durable on a quorum
  /// @param match the match index of a peer, 0 for an unknown one
  default long commitLimit(long quorumIndex, LongUnaryOperator match) {
    return quorumIndex;
  }
}
