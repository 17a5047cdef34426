package dev.cairn.server.grpc;

import dev.cairn.base.env.Clock;
import java.util.concurrent.atomic.AtomicLong;

/// A clock whose wall time the test sets. Monotonic time is real.
final class SettableWallClock implements Clock {
  private final Clock real;
  private final AtomicLong wallMillis = new AtomicLong(1_700_000_000_000L);

  SettableWallClock(Clock real) {
    this.real = real;
  }

  void advanceSeconds(long seconds) {
    wallMillis.addAndGet(seconds * 1_000);
  }

  long wallSeconds() {
    return wallMillis() / 1_000;
  }

  @Override
  public long monotonicNanos() {
    return real.monotonicNanos();
  }

  @Override
  public long wallMillis() {
    return wallMillis.get();
  }
}
