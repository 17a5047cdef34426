package dev.cairn.client.policy;

import java.time.Duration;

/// Exponential back-off with jitter. The delay doubles from `initialDelay` up to `maxDelay`, and
/// each wait is a random time between half the delay and the whole.
///
/// @param initialDelay the delay before the first retry
/// @param maxDelay at least `initialDelay`

public record BackoffPolicy(Duration initialDelay, Duration maxDelay) {
  /// The default between the requests of one call: 4 ms to 400 ms.
  public static final BackoffPolicy DEFAULT =
      new BackoffPolicy(Duration.ofMillis(4), Duration.ofMillis(400));

  /// Validates the settings.
  public BackoffPolicy {
    Durations.check("initialDelay", initialDelay);
    Durations.check("maxDelay", maxDelay);
    if (maxDelay.compareTo(initialDelay) < 0) {
      throw new IllegalArgumentException(
          "maxDelay " + maxDelay + " is less than initialDelay " + initialDelay);
    }
  }
}
