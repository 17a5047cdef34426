package dev.cairn.pd.cluster;

import java.util.concurrent.TimeUnit;

/// A token bucket that limits how fast peers are added to or removed from one store.
///
/// A replica over 20 MiB costs 1000 tokens, one over 1 MiB costs 200, and a smaller one is free. A
/// limit of 15 per minute refills 250 tokens per second up to 1000: one large replica immediately,
/// then one every 4 seconds. Not thread-safe.
final class StoreLimit {
  static final long BIG_COST = 1000;
  static final long SMALL_COST = 200;

  private static final long BIG_BYTES = 20L << 20;
  private static final long EMPTY_BYTES = 1L << 20;

  /// Rates at or above this are unlimited.
  private static final double UNLIMITED = 1e8;

  private double perMinute;
  private double credit;
  private long atNanos;

  StoreLimit(double perMinute, long nowNanos) {
    this.perMinute = perMinute;
    this.credit = capacity();
    this.atNanos = nowNanos;
  }

  static long cost(long regionBytes) {
    if (regionBytes > BIG_BYTES) {
      return BIG_COST;
    }
    return regionBytes > EMPTY_BYTES ? SMALL_COST : 0;
  }

  void set(double newPerMinute, long nowNanos) {
    fill(nowNanos);
    perMinute = newPerMinute;
    credit = Math.min(credit, capacity());
  }

  boolean allows(long cost, long nowNanos) {
    fill(nowNanos);
    return perMinute >= UNLIMITED || credit >= cost;
  }

  /// May overdraw the bucket for operators that must not wait; later ones then wait longer.
  void take(long cost, long nowNanos) {
    fill(nowNanos);
    credit = Math.max(credit - cost, -capacity());
  }

  private double capacity() {
    return BIG_COST * Math.max(1, perMinute / 60);
  }

  private void fill(long nowNanos) {
    double seconds = (double) (nowNanos - atNanos) / TimeUnit.SECONDS.toNanos(1);
    credit = Math.min(capacity(), credit + seconds * BIG_COST * perMinute / 60);
    atNanos = nowNanos;
  }
}
