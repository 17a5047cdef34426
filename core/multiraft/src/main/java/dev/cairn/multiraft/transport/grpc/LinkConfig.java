package dev.cairn.multiraft.transport.grpc;

import java.time.Duration;
import java.util.function.LongUnaryOperator;

/// Settings of the links to other stores.
///
/// @param maxBandwidth bytes per second by store id, 0 for no limit; may change at any time
/// @param retryInterval the first delay before reconnecting; it doubles with each failure
/// @param maxRetryInterval the longest delay
public record LinkConfig(
    LongUnaryOperator maxBandwidth, Duration retryInterval, Duration maxRetryInterval) {
  /// No bandwidth limit.
  public static final LinkConfig DEFAULT =
      new LinkConfig(_ -> 0, Duration.ofMillis(100), Duration.ofSeconds(2));
}
