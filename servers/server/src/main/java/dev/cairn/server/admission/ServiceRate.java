package dev.cairn.server.admission;

import dev.cairn.base.env.Clock;
import java.util.concurrent.atomic.LongAdder;

/// Estimates the rate at which work completes. The rate is updated only when queried. Thread-safe.
final class ServiceRate {
  private static final long WINDOW_NANOS = 100_000_000;
  private static final double NANOS_PER_MILLI = 1e6;

  private final Clock clock;
  private final LongAdder completed = new LongAdder();
  private long completedBefore;
  private long windowStartNanos;
  private double perMilli;

  ServiceRate(Clock clock) {
    this.clock = clock;
    this.windowStartNanos = clock.monotonicNanos();
  }

  void recordCompleted(long amount) {
    completed.add(amount);
  }

  /// Estimates the milliseconds that `amount` takes at the recent rate; 0 if the rate is not known
  /// yet.
  synchronized long estimateMillis(long amount) {
    long now = clock.monotonicNanos();
    long elapsed = now - windowStartNanos;
    if (elapsed >= WINDOW_NANOS) {
      long sum = completed.sum();
      double latest = (sum - completedBefore) / (elapsed / NANOS_PER_MILLI);
      // After a long gap between queries the old rate is discarded.
      perMilli = perMilli == 0 || elapsed > 10 * WINDOW_NANOS ? latest : (perMilli + latest) / 2;
      completedBefore = sum;
      windowStartNanos = now;
    }
    return perMilli == 0 ? 0 : (long) Math.ceil(amount / perMilli);
  }
}
