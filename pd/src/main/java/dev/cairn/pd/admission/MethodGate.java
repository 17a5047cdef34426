package dev.cairn.pd.admission;

import dev.cairn.base.env.Clock;

/// Enforces one gRPC method's rate and concurrency limit. Thread-safe.
public final class MethodGate {
  private static final double NANOS_PER_SECOND = 1e9;

  private final MethodLimit limit;
  private final Clock clock;
  private double credit;
  private long creditedNanos;
  private long inside;

  MethodGate(MethodLimit limit, Clock clock) {
    this.limit = limit;
    this.clock = clock;
    this.credit = limit.burst();
    this.creditedNanos = clock.monotonicNanos();
  }

  MethodLimit limit() {
    return limit;
  }

  /// Tries to admit a call. After true, the caller must call [#leave] when the call completes.
  public synchronized boolean tryEnter() {
    if (limit.underWay() > 0 && inside >= limit.underWay()) {
      return false;
    }
    if (limit.perSecond() > 0) {
      long now = clock.monotonicNanos();
      double earned = (now - creditedNanos) / NANOS_PER_SECOND * limit.perSecond();
      credit = Math.min(limit.burst(), credit + earned);
      creditedNanos = now;
      if (credit < 1) {
        return false;
      }
      credit--;
    }
    inside++;
    return true;
  }

  public synchronized void leave() {
    inside--;
  }
}
