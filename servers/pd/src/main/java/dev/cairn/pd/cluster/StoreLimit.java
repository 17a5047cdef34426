package dev.cairn.pd.cluster;

import dev.cairn.base.rate.TokenBucket;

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

  private final TokenBucket tokens;
  private double perMinute;

  StoreLimit(double perMinute) {
    this.perMinute = perMinute;
    this.tokens = new TokenBucket(perSecond(), capacity());
  }

  static long cost(long regionBytes) {
    if (regionBytes > LARGE_BYTES) {
      return LARGE_COST;
    }
    return regionBytes > EMPTY_BYTES ? SMALL_COST : 0;
  }

  void setRate(double newPerMinute, long nowNanos) {
    perMinute = newPerMinute;
    tokens.setRate(perSecond(), capacity(), nowNanos);
  }

  boolean allows(long cost, long nowNanos) {
    return perMinute >= UNLIMITED || tokens.balance(nowNanos) >= cost;
  }

  /// May overdraw the bucket for operators that must not wait; later ones then wait longer.
  void take(long cost, long nowNanos) {
    tokens.take((double) cost, nowNanos);
    tokens.limitDebt(capacity());
  }

  private double capacity() {
    return LARGE_COST * Math.max(1, perMinute / 60);
  }

  private double perSecond() {
    return LARGE_COST * perMinute / 60;
  }
}
