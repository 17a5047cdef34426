package dev.cairn.raft.quorum;

/// The state of an election.
public enum VoteResult {
  /// Not decided yet.
  PENDING,
  /// Too many rejections for a majority to be possible.
  LOST,
  /// A majority granted its vote.
  WON
}
