package dev.cairn.pd.schedule.driver;

import dev.cairn.pd.schedule.rule.PlacementRule;
import java.util.SortedMap;

/// An administrator's request for an operator on one Region. Checkers and schedulers may later undo
/// it; a lasting change needs placement rules or scheduler configuration.
public sealed interface AdminOperatorRequest {
  /// Transfers leadership to the voter on `store`.
  record TransferLeader(long store) implements AdminOperatorRequest {}

  /// Adds a voter or a learner on a store that has no peer of the Region.
  record AddPeer(long store, boolean voter) implements AdminOperatorRequest {}

  /// Removes the peer on `store`.
  record RemovePeer(long store) implements AdminOperatorRequest {}

  /// Moves the peer on store `from` to store `to`, which has no peer of the Region.
  record MovePeer(long from, long to) implements AdminOperatorRequest {}

  /// Leaves the Region with exactly these peers.
  ///
  /// @param roles the role of each peer, by store
  record MoveRegion(SortedMap<Long, PlacementRule.Role> roles) implements AdminOperatorRequest {}

  /// Merges the Region into the adjacent Region `target`.
  record Merge(long target) implements AdminOperatorRequest {}
}
