package dev.cairn.raft;

/// A peer's replication progress, as the leader sees it.
///
/// @param match the highest index known to match the leader's log
/// @param next the next index to send
/// @param committed the commit index that the peer reported
/// @param active whether it responded since the last quorum check
public record PeerStatus(
    long peer,
    State state,
    long match,
    long next,
    long committed,
    boolean active,
    boolean learner) {
  /// The replication state.
  public enum State {
    /// One append at a time, to find where the logs diverge.
    PROBING,
    /// Pipelined appends.
    REPLICATING,
    /// No appends until it has a snapshot.
    AWAITING_SNAPSHOT
  }
}
