package dev.cairn.base.testing;

import dev.cairn.base.env.Clock;
import java.time.Duration;

/// A clock that moves only when the test moves it. Thread-safe.
public final class ManualClock implements Clock {
  private long nanos;
  private Duration sinceEpoch;

  /// Starts in November 2023, at a monotonic time other than zero, which often means "never".
  public ManualClock() {
    this(1, 1_700_000_000_000L);
  }

  public ManualClock(long monotonicNanos, long wallMillis) {
    this.nanos = monotonicNanos;
    this.sinceEpoch = Duration.ofMillis(wallMillis);
  }

  @Override
  public synchronized long monotonicNanos() {
    return nanos;
  }

  @Override
  public synchronized long wallMillis() {
    return sinceEpoch.toMillis();
  }

  /// Advances both the monotonic and the wall clock.
  public synchronized void advance(Duration time) {
    advanceMonotonic(time);
    shiftWallClock(time);
  }

  /// Advances only the monotonic clock, so that code that wrongly uses wall time fails its test.
  public synchronized void advanceMonotonic(Duration time) {
    nanos += time.toNanos();
  }

  /// Moves only the wall clock, forwards or back.
  public synchronized void shiftWallClock(Duration by) {
    sinceEpoch = sinceEpoch.plus(by);
  }
}
