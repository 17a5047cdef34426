package dev.cairn.pd.schedule.driver;

import dev.cairn.pd.schedule.operator.ScheduleCommand;
import org.jspecify.annotations.Nullable;

/// The result of a Region heartbeat.
public sealed interface RegionHeartbeatResult {
  /// The heartbeat was accepted.
  ///
  /// @param command the command for the leader, or null
  record Accepted(@Nullable ScheduleCommand command) implements RegionHeartbeatResult {}

  /// The heartbeat is older than the cached state and was ignored.
  record Stale(String reason) implements RegionHeartbeatResult {}

  /// The heartbeat is malformed.
  record Invalid(String reason) implements RegionHeartbeatResult {}

  /// The leader is on an unregistered store.
  record UnknownStore(long store) implements RegionHeartbeatResult {}

  /// The leader is on a store that has been removed from the cluster.
  record TombstoneStore(long store) implements RegionHeartbeatResult {}
}
