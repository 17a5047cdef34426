package dev.cairn.pd.metadata.raft;

import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.multiraft.group.PacingPolicy;
import dev.cairn.raft.RaftConfig;
import java.time.Duration;

/// The timing of PD's Raft group.
///
/// By default a follower campaigns after one to two seconds without a leader. The leader lease is
/// shorter by a fifth, to allow for clock drift.
///
/// @param tick the Raft tick interval
/// @param electionTicks the minimum election timeout
/// @param lease how long the leader lease lasts, from sending a heartbeat that a quorum
///   acknowledges
/// @param diskTimeoutTicks how long the leader's disk may hang before it transfers leadership
/// @param stableTicks how long a member must be continuously alive before it gets leadership
///   because of its priority
public record RaftTimingConfig(
    Duration tick, int electionTicks, Duration lease, int diskTimeoutTicks, int stableTicks) {
  /// The production timing.
  public static final RaftTimingConfig DEFAULT =
      new RaftTimingConfig(
          /* tick= */ Duration.ofMillis(100),
          /* electionTicks= */ 10,
          /* lease= */ Duration.ofMillis(700),
          /* diskTimeoutTicks= */ 10,
          /* stableTicks= */ 300);

  private static final int MAILBOX_CAPACITY = 65_536;

  public RaftTimingConfig {
    // A voter keeps its vote for one tick less than the timeout; see RaftNode.
    if (lease.compareTo(tick.multipliedBy(electionTicks - 1L)) >= 0) {
      throw new IllegalArgumentException(
          "the lease, %s, must be shorter than the shortest election timeout, %d times %s"
              .formatted(lease, electionTicks, tick));
    }
  }

  MultiRaftConfig toMultiRaftConfig() {
    var raft =
        new RaftConfig(electionTicks, 2, 1 << 20, 256, 256L << 20, 8L << 20, true, true, true);
    return new MultiRaftConfig(1, 1, tick, raft, 0, MAILBOX_CAPACITY, PacingPolicy.NEVER);
  }
}
