package dev.cairn.pd.metadata.raft;

/// Another member's health as seen by the leader.
///
/// @param alive whether it responded recently
/// @param stable whether it has been alive and has stored its entries for as long as
///   [RaftTimingConfig] requires
/// @param lag how many entries its log lags the leader's by
public record MemberHealth(boolean alive, boolean stable, long lag) {
  private static final long LAG_MAX = 100;

  /// The health of a member that has never responded.
  public static final MemberHealth UNKNOWN = new MemberHealth(false, false, Long.MAX_VALUE);

  /// Whether it could become a voter or the leader without delaying commits.
  public boolean isCaughtUp() {
    return alive && lag <= LAG_MAX;
  }
}
