package dev.cairn.mvcc.flow;

import dev.cairn.engine.replicated.RegionView;

/// A Raft term and Region epoch version. Leader-only memory state is valid while both are
/// unchanged.
record Reign(long term, long version) {
  static Reign of(RegionView view) {
    return new Reign(view.term(), view.region().epoch().version());
  }

  boolean isBefore(Reign other) {
    return term < other.term || (term == other.term && version < other.version);
  }
}
