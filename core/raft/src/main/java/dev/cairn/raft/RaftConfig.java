package dev.cairn.raft;

/// The settings of a node. Times are in ticks; sizes are in bytes as counted by
/// [dev.cairn.raft.log.Entry#weight].
///
/// @param electionTicks the minimum election timeout; the maximum is twice that minus one
/// @param heartbeatTicks the heartbeat interval; less than `electionTicks`
/// @param maxBytesPerMessage limit on the entries in one append; a larger entry is sent alone
/// @param maxInflight limit on unacknowledged appends per follower
/// @param maxUncommittedBytes limit on uncommitted proposals; one proposal is always accepted
/// @param maxCommittedBytesPerOutput limit on entries to apply per output; a larger entry comes
///   alone
/// @param preVote whether to run a pre-vote before each election (thesis 9.6)
/// @param checkQuorum whether a leader steps down after an election timeout without a quorum
///   (thesis 6.2)
/// @param broadcastCommit whether to send a new commit index immediately instead of with the next
///   append or heartbeat
public record RaftConfig(
    int electionTicks,
    int heartbeatTicks,
    long maxBytesPerMessage,
    int maxInflight,
    long maxUncommittedBytes,
    long maxCommittedBytesPerOutput,
    boolean preVote,
    boolean checkQuorum,
    boolean broadcastCommit) {
  /// The index before the first entry of a bootstrapped group. Lower values mean uninitialized.
  public static final long INITIAL_INDEX = 5;

  /// The term of a bootstrapped group. It never has a leader: the first election is for the next
  /// term.
  public static final long INITIAL_TERM = 5;

  /// Timeouts for ticks of 250 ms: heartbeats every 500 ms, elections after 2.5 to 5 s.
  public static final RaftConfig DEFAULT =
      new RaftConfig(10, 2, 1 << 20, 256, 64L << 20, 8L << 20, true, true, false);

  /// Validates the settings.
  public RaftConfig {
    atLeastOne("heartbeatTicks", heartbeatTicks);
    atLeastOne("maxBytesPerMessage", maxBytesPerMessage);
    atLeastOne("maxInflight", maxInflight);
    atLeastOne("maxUncommittedBytes", maxUncommittedBytes);
    atLeastOne("maxCommittedBytesPerOutput", maxCommittedBytesPerOutput);
    if (electionTicks <= heartbeatTicks) {
      throw new IllegalArgumentException(
          "electionTicks %d must be greater than heartbeatTicks %d"
              .formatted(electionTicks, heartbeatTicks));
    }
  }

  private static void atLeastOne(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " is " + value + ", must be at least 1");
    }
  }

  /// Whether voters ignore vote requests while they hear from a leader, which leases require.
  boolean hasLeaderStickiness() {
    return preVote || checkQuorum;
  }
}
