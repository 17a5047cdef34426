package dev.cairn.raft;

import dev.cairn.raft.role.RoleKind;

/// A change of role, term or leader, for the application to log. It holds the new values.
///
/// @param leader the known leader, or 0
public record Transition(RoleKind role, long term, long leader, Cause cause) {
  /// The cause of a transition.
  public enum Cause {
    /// A message with a higher term arrived.
    HIGHER_TERM,
    /// The first message from this term's leader arrived.
    LEADER_HEARD,
    /// The election timeout expired, or the application requested a campaign.
    CAMPAIGN,
    /// The election timeout expired on a peer that cannot campaign: a learner, or one with an
    /// unapplied conf change or snapshot. Or the leader showed that it has stepped down.
    LEADER_SILENT,
    /// The leader transferred leadership to this peer.
    TRANSFER,
    /// A quorum granted its vote.
    WON,
    /// The election can no longer be won.
    LOST,
    /// The leader heard from no quorum for an election timeout, or as the application reported.
    QUORUM_SILENT,
    /// The leader is no longer a voter.
    REMOVED
  }
}
