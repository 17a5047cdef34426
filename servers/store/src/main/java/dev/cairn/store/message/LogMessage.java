package dev.cairn.store.message;

/// The messages of Raft log compaction.
public sealed interface LogMessage extends PeerMessage {
  /// The store's Raft log is too large, and the entries through `index` are among the oldest.
  record OverLimit(long index) implements LogMessage {}

  /// The entries through `index` are among the store's oldest, and should go if no peer needs them.
  record Aged(long index) implements LogMessage {}

  /// Wakes a leader to compact at least through `index`, even if a peer then needs a snapshot.
  record ForceCompact(long index) implements LogMessage {}

  /// The engine has flushed the Region's entries up to `index`.
  ///
  /// @param urgent whether to request a flush if that is not far enough
  record DurablyApplied(long index, boolean urgent) implements LogMessage {}
}
