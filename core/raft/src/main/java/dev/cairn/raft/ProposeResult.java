package dev.cairn.raft;

/// The result of a proposal.
public sealed interface ProposeResult {
  /// The proposal is in the leader's log. It is committed if the entry later applied at that index
  /// has this term; with another term it was lost.
  ///
  /// @param index of the first entry; a batch is contiguous
  record Accepted(long index, long term) implements ProposeResult {}

  /// This peer is not the leader; nothing was appended.
  ///
  /// @param leader the known leader, or 0
  record NotLeader(long leader) implements ProposeResult {}

  /// The leader dropped the proposal; nothing was appended.
  ///
  /// @param detail a message for operators
  record Dropped(Reason reason, String detail) implements ProposeResult {}

  /// Why a leader drops a proposal.
  enum Reason {
    /// A leader transfer is in progress; retry later or on the new leader.
    TRANSFERRING,
    /// The leader is no longer a voter and leads only until the others know that; retry on the new
    /// leader.
    RETIRING,
    /// Too many bytes are uncommitted; retry later.
    UNCOMMITTED_FULL,
    /// Another conf change is unapplied, or no entry of this term is committed; retry later.
    CHANGE_PENDING,
    /// The conf change is invalid in the current configuration.
    CHANGE_REFUSED
  }
}
