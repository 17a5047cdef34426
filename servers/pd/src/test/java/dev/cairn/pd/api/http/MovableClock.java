package dev.cairn.pd.api.http;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// The system clock with an offset that the test controls.
final class MovableClock implements Clock {
  private final Clock real;
  private final AtomicLong passedNanos = new AtomicLong();
  private final AtomicLong setMillis = new AtomicLong();

  MovableClock(Clock real) {
    this.real = real;
  }

  @Override
  public long monotonicNanos() {
    return real.monotonicNanos() + passedNanos.get();
  }

  @Override
  public long wallMillis() {
    return real.wallMillis() + setMillis.get();
  }

  /// Advances both the monotonic and the wall clock.
  void advance(Duration time) {
    passedNanos.addAndGet(time.toNanos());
    shiftWallClock(time);
  }

  /// Moves only the wall clock, forwards or back.
  void shiftWallClock(Duration by) {
    setMillis.addAndGet(by.toMillis());
  }
}
