package dev.cairn.pd.schedule.driver;

import dev.cairn.pd.schedule.operator.ScheduleCommand;
import org.jspecify.annotations.Nullable;

/// The result of a user's request for an operator on a Region.
public sealed interface OperatorRequestResult {
  /// The operator has started or is not needed.
  ///
  /// @param command the command to send to the leader now, or null
  record Accepted(@Nullable ScheduleCommand command) implements OperatorRequestResult {}

  /// The request cannot be carried out now.
  record Refused(String reason) implements OperatorRequestResult {}

  /// The Region does not exist.
  record UnknownRegion(long region) implements OperatorRequestResult {}
}
