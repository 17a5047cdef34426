package dev.cairn.mvcc.concurrency;

import dev.cairn.engine.replicated.RegionView;

/// A Raft term and Region epoch version. Leader-only memory state is valid while both are
/// unchanged.
record LeaderEpoch(long term, long version) {
  static LeaderEpoch of(RegionView view) {
    return new LeaderEpoch(view.term(), view.region().epoch().version());
  }

  boolean isBefore(LeaderEpoch other) {
    return term < other.term || (term == other.term && version < other.version);
  }
}
