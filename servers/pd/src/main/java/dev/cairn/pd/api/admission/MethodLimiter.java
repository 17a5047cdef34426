package dev.cairn.pd.api.admission;

import dev.cairn.base.env.Clock;
import dev.cairn.base.rate.TokenBucket;

/// Enforces one gRPC method's rate and concurrency limit. Thread-safe.
public final class MethodLimiter {

  private final MethodLimit limit;
  private final Clock clock;
  private final TokenBucket tokens;
  private long inFlight;

  MethodLimiter(MethodLimit limit, Clock clock) {
    this.limit = limit;
    this.clock = clock;
    this.tokens = new TokenBucket(limit.qps(), limit.burst());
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
      if (tokens.balance(now) < 1) {
        return false;
      }
      tokens.take(1, now);
    }
    inFlight++;
    return true;
  }

  public synchronized void release() {
    inFlight--;
  }
}
