package dev.cairn.raft.role;

/// The four roles and their legal transitions (Raft paper figure 4; thesis 9.6):
///
/// | from \ to | FOLLOWER | PRE_CANDIDATE | CANDIDATE | LEADER |
/// |---|---|---|---|---|
/// | FOLLOWER | new leader or term | timeout | timeout, TimeoutNow | no |
/// | PRE_CANDIDATE | leader found, higher term, lost | timeout | won the pre-vote | no |
/// | CANDIDATE | leader found, higher term, lost | timeout | timeout | won the election |
/// | LEADER | higher term, quorum lost, removed | no | no | no |
public enum RoleKind {
  /// Accepts entries from a leader, or waits for one.
  FOLLOWER,
  /// Requests pre-votes, without changing any peer's term.
  PRE_CANDIDATE,
  /// Requests votes in a new term.
  CANDIDATE,
  /// Replicates its log to the other peers.
  LEADER;

  /// Whether the transition is legal.
  public boolean mayBecome(RoleKind next) {
    return switch (this) {
      case FOLLOWER -> next != LEADER;
      case PRE_CANDIDATE -> next != LEADER;
      case CANDIDATE -> true;
      case LEADER -> next == FOLLOWER;
    };
  }
}
