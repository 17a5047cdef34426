package dev.cairn.raft.log;

/// The state that a peer must persist.
///
/// @param term the highest term seen
/// @param vote the peer it voted for in that term, or 0
/// @param commit the commit index; may lag behind the real one
public record HardState(long term, long vote, long commit) {
  /// Whether term and vote are equal, so that losing the newer state in a crash is safe.
  public boolean samePromise(HardState other) {
    return term == other.term && vote == other.vote;
  }
}
