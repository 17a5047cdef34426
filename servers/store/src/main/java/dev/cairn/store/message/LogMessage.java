package dev.cairn.store.message;

/// The messages of Raft log compaction.
public sealed interface LogMessage extends PeerMessage {
  /// The store's Raft log is too large, and this Region's entries are among the oldest.
  record ForceCompact() implements LogMessage {}

  /// The engine has flushed the Region's entries up to `index`.
  ///
  /// @param urgent whether to request a flush if that is not far enough
  record DurablyApplied(long index, boolean urgent) implements LogMessage {}
}
