package dev.cairn.raft.quorum;

/// One voter's response.
public enum Vote {
  /// No response yet.
  MISSING,
  /// The vote was rejected.
  REJECTED,
  /// The vote was granted.
  GRANTED
}
