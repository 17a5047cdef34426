package dev.cairn.engine.replicated;

/// One replica of a Region.
///
/// @param id unique in the cluster and never reused
/// @param store the store that holds it
/// @param role its role in the Region's Raft group
public record Peer(long id, long store, Role role) {
  /// The role of a peer, including the transitional roles of joint consensus.
  public enum Role {
    /// Votes and counts toward the quorum.
    VOTER,
    /// Receives the log, but does not vote or count toward the quorum.
    LEARNER,
    /// A voter in the incoming configuration only; becomes a voter on leaving the joint state.
    INCOMING_VOTER,
    /// A voter in the outgoing configuration only; becomes a learner on leaving the joint state.
    DEMOTING_VOTER
  }

  /// Whether the role is [Role#LEARNER].
  public boolean isLearner() {
    return role == Role.LEARNER;
  }

  /// A copy with another role.
  public Peer as(Role other) {
    return new Peer(id, store, other);
  }
}
