package dev.cairn.pd.driver;

import dev.cairn.pd.operator.Order;
import org.jspecify.annotations.Nullable;

/// The result of a user's request for an operator on a Region.
public sealed interface WishOutcome {
  /// The operator has started or is not needed.
  ///
  /// @param order the command to send to the leader now, or null
  record Taken(@Nullable Order order) implements WishOutcome {}

  /// The request cannot be carried out now.
  record Refused(String reason) implements WishOutcome {}

  /// The Region does not exist.
  record UnknownRegion(long region) implements WishOutcome {}
}
