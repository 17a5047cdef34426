package dev.cairn.pd.admission;

import dev.cairn.base.env.Clock;
import java.time.Duration;

/// Limits bursty work to a fraction of the time: after each piece of work, the caller pauses until
/// the total is back within that fraction. Thread-safe.
public final class TimeShare {
  private final Clock clock;
  private final double share;
  private long paidUntilNanos;

  /// @param share seconds of work allowed per second, summed over all threads
  public TimeShare(Clock clock, double share) {
    this.clock = clock;
    this.share = share;
    this.paidUntilNanos = clock.monotonicNanos();
  }

  /// How long to pause after work that took `workNanos`.
  public synchronized Duration pauseAfter(long workNanos) {
    long now = clock.monotonicNanos();
    // Unused time does not accumulate, so an idle period allows no burst.
    paidUntilNanos = Math.max(paidUntilNanos, now - workNanos) + (long) (workNanos / share);
    return Duration.ofNanos(Math.max(0, paidUntilNanos - now));
  }
}
