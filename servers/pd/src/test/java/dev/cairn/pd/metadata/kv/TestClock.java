package dev.cairn.pd.metadata.kv;

import dev.cairn.base.env.Clock;
import java.time.Duration;

/// A clock that the test advances.
public final class TestClock implements Clock {
  private long nanos = 1;
  private long wall = 1_700_000_000_000L;

  @Override
  public synchronized long monotonicNanos() {
    return nanos;
  }

  @Override
  public synchronized long wallMillis() {
    return wall;
  }

  /// Advances both the monotonic and the wall clock.
  public synchronized void advance(Duration time) {
    nanos += time.toNanos();
    wall += time.toMillis();
  }

  /// Moves only the wall clock.
  public synchronized void jump(long millis) {
    wall += millis;
  }
}
