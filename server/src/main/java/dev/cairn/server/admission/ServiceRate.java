package dev.cairn.server.admission;

import dev.cairn.base.env.Clock;
import java.util.concurrent.atomic.LongAdder;

/// Estimates the rate at which work completes. The rate is updated only when queried. Thread-safe.
final class ServiceRate {
  private static final long WINDOW_NANOS = 100_000_000;
  private static final double NANOS_PER_MILLI = 1e6;

  private final Clock clock;
  private final LongAdder done = new LongAdder();
  private long doneBefore;
  private long since;
  private double perMilli;

  ServiceRate(Clock clock) {
    this.clock = clock;
    this.since = clock.monotonicNanos();
  }

  void done(long amount) {
    done.add(amount);
  }

  /// Estimates the milliseconds that `amount` takes at the recent rate; 0 if the rate is not known
  /// yet.
  synchronized long millisFor(long amount) {
    long now = clock.monotonicNanos();
    long passed = now - since;
    if (passed >= WINDOW_NANOS) {
      long sum = done.sum();
      double latest = (sum - doneBefore) / (passed / NANOS_PER_MILLI);
      // After a long gap between queries the old rate is discarded.
      perMilli = perMilli == 0 || passed > 10 * WINDOW_NANOS ? latest : (perMilli + latest) / 2;
      doneBefore = sum;
      since = now;
    }
    return perMilli == 0 ? 0 : (long) Math.ceil(amount / perMilli);
  }
}
