package dev.cairn.base.testing;

import dev.cairn.base.env.Clock;
import java.time.Duration;

/// A running clock plus an offset that the test controls, for tests of real servers. Thread-safe.
public final class OffsetClock implements Clock {
  private final Clock real;
  private final ManualClock offset = new ManualClock(0, 0);

  public OffsetClock(Clock real) {
    this.real = real;
  }

  @Override
  public long monotonicNanos() {
    return real.monotonicNanos() + offset.monotonicNanos();
  }

  @Override
  public long wallMillis() {
    return real.wallMillis() + offset.wallMillis();
  }

  /// Advances both the monotonic and the wall clock.
  public void advance(Duration time) {
    offset.advance(time);
  }

  /// Advances only the monotonic clock.
  public void advanceMonotonic(Duration time) {
    offset.advanceMonotonic(time);
  }

  /// Moves only the wall clock, forwards or back.
  public void shiftWallClock(Duration by) {
    offset.shiftWallClock(by);
  }
}
