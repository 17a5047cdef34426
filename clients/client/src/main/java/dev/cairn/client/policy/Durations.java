package dev.cairn.client.policy;

import java.time.Duration;
import java.util.Objects;

/// Validates timeouts and delays.

public final class Durations {
  private static final Duration MIN = Duration.ofMillis(1);
  private static final Duration MAX = Duration.ofDays(365);

  private Durations() {}

  /// Returns `value`, or throws [IllegalArgumentException] unless it is from 1 ms to 365 days.
  public static Duration check(String name, Duration value) {
    Objects.requireNonNull(value, () -> name + " is null");
    if (value.compareTo(MIN) < 0 || value.compareTo(MAX) > 0) {
      throw new IllegalArgumentException(name + " must be from 1 ms to 365 days, but is " + value);
    }
    return value;
  }
}
