package dev.cairn.server.admission;

import dev.cairn.base.env.Clock;

/// A clock that moves only when the test advances it.
final class SteppedClock implements Clock {
  private long nanos = 1;

  void advanceMillis(long millis) {
    nanos += millis * 1_000_000;
  }

  @Override
  public long monotonicNanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return nanos / 1_000_000;
  }
}
