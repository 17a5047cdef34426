package dev.cairn.base.rate;

/// A balance of tokens that grows at a rate, up to a capacity. The balance may be negative; the
/// owner decides whether a debt delays or rejects work. Not thread-safe.
///
/// Callers pass the monotonic time. A time before the latest one adds no tokens, so a caller may
/// read the clock before it takes its lock.
public final class TokenBucket {
  private static final double NANOS_PER_SECOND = 1e9;

  private double perSecond;
  private double capacity;
  private double balance;
  private boolean isStarted;
  private long refilledNanos;

  /// Creates a full bucket.
  public TokenBucket(double perSecond, double capacity) {
    this.perSecond = perSecond;
    this.capacity = capacity;
    this.balance = capacity;
  }

  /// Creates a bucket whose tokens are nanoseconds, and which saves no unused time. Work takes the
  /// time that it needs at the current rate, so a new rate does not change the wait for past work.
  public static TokenBucket ofTime() {
    return new TokenBucket(NANOS_PER_SECOND, 0);
  }

  /// Like [#ofTime()], but saves up to `burstNanos` of the unused time after `nowNanos`.
  public static TokenBucket ofTime(long burstNanos, long nowNanos) {
    var bucket = ofTime();
    bucket.setRate(NANOS_PER_SECOND, (double) burstNanos, nowNanos);
    return bucket;
  }

  /// Changes the rate and the capacity from `nowNanos` on.
  public void setRate(double newPerSecond, double newCapacity, long nowNanos) {
    refill(nowNanos);
    perSecond = newPerSecond;
    capacity = newCapacity;
  }

  /// Changes the capacity, also for the tokens earned since the previous call.
  public void setCapacity(double newCapacity) {
    capacity = newCapacity;
  }

  /// The tokens in the bucket; negative for a debt.
  public double balance(long nowNanos) {
    refill(nowNanos);
    return balance;
  }

  /// Whether more tokens were taken than earned.
  public boolean isInDebt(long nowNanos) {
    return balance(nowNanos) < 0;
  }

  /// How long it takes to pay the debt; 0 without one.
  public long debtNanos(long nowNanos) {
    return (long) (Math.max(0, -balance(nowNanos)) * NANOS_PER_SECOND / perSecond);
  }

  /// Takes the tokens, even if that leaves a debt.
  public void take(double tokens, long nowNanos) {
    refill(nowNanos);
    balance -= tokens;
  }

  /// Corrects an earlier [#take].
  public void giveBack(double tokens) {
    balance += tokens;
  }

  /// Cancels the part of the debt that exceeds `tokens`.
  public void limitDebt(double tokens) {
    balance = Math.max(balance, -tokens);
  }

  private void refill(long nowNanos) {
    if (!isStarted) {
      isStarted = true;
      refilledNanos = nowNanos;
    }
    long elapsed = Math.max(0, nowNanos - refilledNanos);
    balance = Math.min(capacity, balance + perSecond * elapsed / NANOS_PER_SECOND);
    refilledNanos += elapsed;
  }
}
