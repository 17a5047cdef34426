package dev.cairn.raft.role;

/// The pre-candidate role: checks whether it could win an election, without entering a new term.
public record PreCandidate(Votes votes) implements Role {
  @Override
  public RoleKind kind() {
    return RoleKind.PRE_CANDIDATE;
  }
}
