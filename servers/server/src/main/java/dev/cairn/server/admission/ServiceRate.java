package dev.cairn.server.admission;

import dev.cairn.base.env.Clock;
import java.util.concurrent.atomic.LongAdder;

/// Estimates the rate at which work completes. Thread-safe.
final class ServiceRate {
  private static final long WINDOW_NANOS = 100_000_000;
  private static final long IDLE_NANOS = 10 * WINDOW_NANOS;
  private static final double NANOS_PER_MILLI = 1e6;

  private final Clock clock;
  private final LongAdder completed = new LongAdder();
  private long completedBefore;
  private volatile long windowStartNanos;
  private double perMilli;

  ServiceRate(Clock clock) {
    this.clock = clock;
    this.windowStartNanos = clock.monotonicNanos();
  }

  void recordCompleted(long amount) {
    completed.add(amount);
    // Queries come only under overload, and the first one needs a recent rate.
    if (clock.monotonicNanos() - windowStartNanos >= 2 * WINDOW_NANOS) {
      update();
    }
  }

  /// Estimates the milliseconds that `amount` takes at the recent rate; 0 if that is not known.
  synchronized long estimateMillis(long amount) {
    update();
    return perMilli == 0 ? 0 : (long) Math.ceil(amount / perMilli);
  }

  private synchronized void update() {
    long now = clock.monotonicNanos();
    long elapsed = now - windowStartNanos;
    if (elapsed < WINDOW_NANOS) {
      return;
    }
    long sum = completed.sum();
    double latest = (sum - completedBefore) / (elapsed / NANOS_PER_MILLI);
    if (elapsed > IDLE_NANOS) {
      // Time without completions or queries says nothing about how fast work completes.
      perMilli = 0;
    } else {
      perMilli = perMilli == 0 ? latest : (perMilli + latest) / 2;
    }
    completedBefore = sum;
    windowStartNanos = now;
  }
}
