package dev.cairn.pd.metadata.raft;

/// Receives this member's leadership changes. Both methods run on one thread, which they may block;
/// for each term, [#onBecomeLeader] comes before [#onStepDown].
public interface LeadershipListener {
  /// This member is the leader and has applied all entries of earlier terms.
  void onBecomeLeader(LeaderTerm leaderTerm);

  /// This member is no longer the leader.
  void onStepDown();
}
