package dev.cairn.pd.api.admission;

import dev.cairn.base.env.Clock;

/// Enforces one gRPC method's rate and concurrency limit. Thread-safe.
public final class MethodLimiter {
  private static final double NANOS_PER_SECOND = 1e9;

  private final MethodLimit limit;
  private final Clock clock;
  private double tokens;
  private long lastRefillNanos;
  private long inFlight;

  MethodLimiter(MethodLimit limit, Clock clock) {
    this.limit = limit;
    this.clock = clock;
    this.tokens = limit.burst();
    this.lastRefillNanos = clock.monotonicNanos();
  }

  MethodLimit limit() {
    return limit;
  }

  /// Tries to admit a call. After true, the caller must call [#release] when the call completes.
  public synchronized boolean tryAcquire() {
    if (limit.concurrency() > 0 && inFlight >= limit.concurrency()) {
      return false;
    }
    if (limit.qps() > 0) {
      long now = clock.monotonicNanos();
      double refill = (now - lastRefillNanos) / NANOS_PER_SECOND * limit.qps();
      tokens = Math.min(limit.burst(), tokens + refill);
      lastRefillNanos = now;
      if (tokens < 1) {
        return false;
      }
      tokens--;
    }
    inFlight++;
    return true;
  }

  public synchronized void release() {
    inFlight--;
  }
}
