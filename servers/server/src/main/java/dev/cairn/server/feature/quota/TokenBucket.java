package dev.cairn.server.feature.quota;

/// A balance of request units that refills at a rate, and may be negative. Not thread-safe.
final class TokenBucket {
  private static final double NANOS_PER_SECOND = 1e9;

  private final double burstSeconds;
  private double rate;
  private double balance;
  private long refilledNanos;

  /// @param burstSeconds for how long an unused rate is saved
  TokenBucket(double rate, double burstSeconds, long nowNanos) {
    this.burstSeconds = burstSeconds;
    this.rate = rate;
    this.balance = rate * burstSeconds;
    this.refilledNanos = nowNanos;
  }

  void setRate(double unitsPerSecond, long nowNanos) {
    refill(nowNanos);
    rate = unitsPerSecond;
  }

  boolean isInDebt(long nowNanos) {
    refill(nowNanos);
    return balance < 0;
  }

  /// How long it takes to pay the debt.
  long debtNanos(long nowNanos) {
    refill(nowNanos);
    return (long) (Math.max(0, -balance) / rate * NANOS_PER_SECOND);
  }

  void take(double units, long nowNanos) {
    refill(nowNanos);
    balance -= units;
  }

  /// Corrects an earlier [#take].
  void giveBack(double units) {
    balance += units;
  }

  private void refill(long nowNanos) {
    long elapsed = Math.max(0, nowNanos - refilledNanos);
    balance = Math.min(rate * burstSeconds, balance + rate * elapsed / NANOS_PER_SECOND);
    refilledNanos += elapsed;
  }
}
