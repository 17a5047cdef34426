package dev.cairn.engine.raftlog;

/// The Raft hard state, which a peer must persist.
///
/// @param term the latest term it has seen
/// @param vote the peer it voted for in that term, 0 for none
/// @param commit the highest index it knows to be committed
public record HardStateRecord(long term, long vote, long commit) {
  /// The hard state of a new peer.
  public static final HardStateRecord NONE = new HardStateRecord(0, 0, 0);
}
