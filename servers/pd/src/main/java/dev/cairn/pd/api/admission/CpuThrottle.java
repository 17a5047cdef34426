package dev.cairn.pd.api.admission;

import dev.cairn.base.env.Clock;
import dev.cairn.base.rate.TokenBucket;
import java.time.Duration;

/// Limits bursty work to a fraction of the time: after each piece of work, the caller pauses until
/// the total is back within that fraction. Thread-safe.
public final class CpuThrottle {
  private final Clock clock;
  private final double share;
  private final TokenBucket time;

  /// @param share seconds of work allowed per second, summed over all threads
  public CpuThrottle(Clock clock, double share) {
    this.clock = clock;
    this.share = share;
    this.time = TokenBucket.ofTime(0, clock.monotonicNanos());
  }

  /// How long to pause after work that took `workNanos`.
  public synchronized Duration pauseAfter(long workNanos) {
    long now = clock.monotonicNanos();
    // Unused time does not accumulate, so an idle period allows no burst.
    time.setCapacity((double) workNanos);
    time.take(workNanos / share, now);
    return Duration.ofNanos(time.debtNanos(now));
  }
}
