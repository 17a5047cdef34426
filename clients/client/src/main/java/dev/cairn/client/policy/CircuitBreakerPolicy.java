package dev.cairn.client.policy;

import java.time.Duration;

/// When the client stops sending requests to a store.
///
/// A failure is a failed connection, or a request that times out while the store responds to no
/// other and to no health check. Any response is a success, also an error response.
///
/// @param toleratedFailures the breaker opens after more than this many consecutive failures; 0 to
///   1,000
/// @param openDuration how long it stays open before it admits one probe; zero disables it

public record CircuitBreakerPolicy(int toleratedFailures, Duration openDuration) {
  private static final int TOLERATED_FAILURES_MAX = 1_000;

  /// Opens after more than 3 failures, for 5 seconds.
  public static final CircuitBreakerPolicy DEFAULT =
      new CircuitBreakerPolicy(3, Duration.ofSeconds(5));

  /// Never opens.
  public static final CircuitBreakerPolicy DISABLED = new CircuitBreakerPolicy(0, Duration.ZERO);

  /// Validates the settings.
  public CircuitBreakerPolicy {
    if (toleratedFailures < 0 || toleratedFailures > TOLERATED_FAILURES_MAX) {
      throw new IllegalArgumentException(
          "toleratedFailures must be from 0 to "
              + TOLERATED_FAILURES_MAX
              + ", but is "
              + toleratedFailures);
    }
    if (!openDuration.isZero()) {
      Durations.check("openDuration", openDuration);
    }
  }
}
