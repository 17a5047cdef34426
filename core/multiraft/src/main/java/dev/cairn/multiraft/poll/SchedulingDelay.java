package dev.cairn.multiraft.poll;

import dev.cairn.base.env.Clock;

/// The recent mean of the time from a poller's first waiting message to the start of its round. It
/// is some tens of microseconds while a core is free, and grows when threads wait for one.
///
/// Thread: the poller, except [#onScheduled].
public final class SchedulingDelay {
  /// The weight of the past. A mean covers about this many rounds.
  private static final int ROUNDS = 128;

  /// Keeps one pause of the process from dominating the mean.
  private static final long SAMPLE_NANOS_MAX = 2_000_000;

  private final Clock clock;
  private volatile long scheduledNanos;
  private long meanNanos;

  public SchedulingDelay(Clock clock) {
    this.clock = clock;
  }

  void onScheduled() {
    scheduledNanos = clock.monotonicNanos();
  }

  /// Returns the current time.
  long onStarted() {
    long now = clock.monotonicNanos();
    long sample = Math.min(now - scheduledNanos, SAMPLE_NANOS_MAX);
    meanNanos += (sample - meanNanos) / ROUNDS;
    return now;
  }

  public long meanNanos() {
    return meanNanos;
  }
}
