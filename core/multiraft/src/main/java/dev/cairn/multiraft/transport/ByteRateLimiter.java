package dev.cairn.multiraft.transport;

import dev.cairn.base.rate.TokenBucket;
import java.util.function.LongSupplier;

/// Limits a byte rate by telling each caller how long to wait. Idle time earns no burst credit.
/// Thread-safe; never sleeps.
public final class ByteRateLimiter {
  private static final double NANOS_PER_SECOND = 1e9;

  private final LongSupplier bytesPerSecond;
  private final TokenBucket time = TokenBucket.ofTime();

  /// Creates a limiter with a fixed rate; 0 means unlimited.
  public ByteRateLimiter(long bytesPerSecond) {
    this(() -> bytesPerSecond);
  }

  /// Creates a limiter whose rate may change at any time.
  public ByteRateLimiter(LongSupplier bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Reserves `bytes` after all earlier reservations. Returns the nanoseconds to wait before
  /// transferring them.
  public synchronized long reserve(long bytes, long nowNanos) {
    long rate = bytesPerSecond.getAsLong();
    if (rate == 0) {
      return 0;
    }
    long wait = time.debtNanos(nowNanos);
    time.take(bytes * NANOS_PER_SECOND / rate, nowNanos);
    return wait;
  }
}
