package dev.cairn.pd.api.admission;

import dev.cairn.base.env.Clock;
import java.time.Duration;

/// Limits bursty work to a fraction of the time: after each piece of work, the caller pauses until
/// the total is back within that fraction. Thread-safe.
public final class CpuThrottle {
  private final Clock clock;
  private final double share;
  private long resumeAtNanos;

  /// @param share seconds of work allowed per second, summed over all threads
  public CpuThrottle(Clock clock, double share) {
    this.clock = clock;
    this.share = share;
    this.resumeAtNanos = clock.monotonicNanos();
  }

  /// How long to pause after work that took `workNanos`.
  public synchronized Duration pauseAfter(long workNanos) {
    long now = clock.monotonicNanos();
    // Unused time does not accumulate, so an idle period allows no burst.
    resumeAtNanos = Math.max(resumeAtNanos, now - workNanos) + (long) (workNanos / share);
    return Duration.ofNanos(Math.max(0, resumeAtNanos - now));
  }
}
