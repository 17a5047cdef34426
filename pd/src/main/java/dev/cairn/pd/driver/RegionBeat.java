package dev.cairn.pd.driver;

import dev.cairn.pd.operator.Order;
import org.jspecify.annotations.Nullable;

/// The result of a Region heartbeat.
public sealed interface RegionBeat {
  /// The heartbeat was accepted.
  ///
  /// @param order the command for the leader, or null
  record Taken(@Nullable Order order) implements RegionBeat {}

  /// The heartbeat is older than the cached state and was ignored.
  record Stale(String reason) implements RegionBeat {}

  /// The heartbeat is malformed.
  record Invalid(String reason) implements RegionBeat {}

  /// The leader is on an unregistered store.
  record UnknownStore(long store) implements RegionBeat {}

  /// The leader is on a store that has been removed from the cluster.
  record TombstoneStore(long store) implements RegionBeat {}
}
