package dev.cairn.operator;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Measures how long one cluster's applications have had to load their Secrets. It uses a monotonic
/// clock, so a wrong time of day cannot shorten the delay. A restarted operator waits again. Not
/// thread-safe.
final class ClientDelay {
  private final LongSupplier nanoTime;
  private String version = "";
  private long startNanos;

  ClientDelay(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// Whether the delay has passed since the first call with this version of the Secrets.
  boolean hasPassed(String published, Duration delay) {
    long now = nanoTime.getAsLong();
    if (!published.equals(version)) {
      version = published;
      startNanos = now;
    }
    return now - startNanos >= delay.toNanos();
  }
}
