package dev.cairn.raft.role;

/// The candidate role. Its own vote counts only once it is durable, since that vote alone might win
/// the election.
public record Candidate(Votes votes) implements Role {
  @Override
  public RoleKind kind() {
    return RoleKind.CANDIDATE;
  }
}
