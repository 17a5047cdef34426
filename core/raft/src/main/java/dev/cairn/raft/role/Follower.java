package dev.cairn.raft.role;

import dev.cairn.raft.read.ForwardedReads;

/// The follower role. Each change of leader creates a new instance.
public final class Follower implements Role {
  private final long leader;
  private final ForwardedReads reads = new ForwardedReads();
  private boolean timeoutNowPending;

  /// Follows this leader, or none if 0.
  public Follower(long leader) {
    this.leader = leader;
  }

  /// The leader's id, or 0.
  public long leader() {
    return leader;
  }

  /// The read index requests forwarded to the leader.
  public ForwardedReads reads() {
    return reads;
  }

  /// Records a TimeoutNow that arrived while this peer could not campaign.
  public void summon() {
    timeoutNowPending = true;
  }

  /// Whether a TimeoutNow is pending.
  public boolean isSummoned() {
    return timeoutNowPending;
  }

  @Override
  public RoleKind kind() {
    return RoleKind.FOLLOWER;
  }
}
