package dev.cairn.raft.role;

/// A peer's role, with the state that exists only in that role. [RoleKind] lists the transitions.
public sealed interface Role permits Follower, PreCandidate, Candidate, Leader {
  /// The kind of role.
  RoleKind kind();
}
