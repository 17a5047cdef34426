package dev.cairn.pd.cluster;

import java.util.concurrent.TimeUnit;

/// A token bucket that limits how fast peers are added to or removed from one store.
///
/// A replica over 20 MiB costs 1000 tokens, one over 1 MiB costs 200, and a smaller one is free. A
/// limit of 15 per minute refills 250 tokens per second up to 1000: one large replica immediately,
/// then one every 4 seconds. Not thread-safe.
final class StoreLimit {
  static final long LARGE_COST = 1000;
  static final long SMALL_COST = 200;

  private static final long LARGE_BYTES = 20L << 20;
  private static final long EMPTY_BYTES = 1L << 20;

  /// Rates at or above this are unlimited.
  private static final double UNLIMITED = 1e8;

  private double perMinute;
  private double tokens;
  private long refilledNanos;

  StoreLimit(double perMinute, long nowNanos) {
    this.perMinute = perMinute;
    this.tokens = capacity();
    this.refilledNanos = nowNanos;
  }

  static long cost(long regionBytes) {
    if (regionBytes > LARGE_BYTES) {
      return LARGE_COST;
    }
    return regionBytes > EMPTY_BYTES ? SMALL_COST : 0;
  }

  void setRate(double newPerMinute, long nowNanos) {
    refill(nowNanos);
    perMinute = newPerMinute;
    tokens = Math.min(tokens, capacity());
  }

  boolean allows(long cost, long nowNanos) {
    refill(nowNanos);
    return perMinute >= UNLIMITED || tokens >= cost;
  }

  /// May overdraw the bucket for operators that must not wait; later ones then wait longer.
  void take(long cost, long nowNanos) {
    refill(nowNanos);
    tokens = Math.max(tokens - cost, -capacity());
  }

  private double capacity() {
    return LARGE_COST * Math.max(1, perMinute / 60);
  }

  private void refill(long nowNanos) {
    double seconds = (double) (nowNanos - refilledNanos) / TimeUnit.SECONDS.toNanos(1);
    tokens = Math.min(capacity(), tokens + seconds * LARGE_COST * perMinute / 60);
    refilledNanos = nowNanos;
  }
}
