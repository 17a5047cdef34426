package dev.cairn.rpc.channel;

import dev.cairn.base.env.RandomSource;
import java.time.Duration;

/// Exponential backoff with jitter. The delay doubles from `first` up to `max`, and each wait is
/// drawn uniformly from its upper half, so clients that failed together do not retry together. Not
/// thread-safe.
public final class Backoff {
  private final long firstNanos;
  private final long maxNanos;
  private final RandomSource random;
  private final int growthDivisor;
  private long nextNanos;

  /// `first` must be positive, and `max` at least `first`.
  public Backoff(Duration first, Duration max, RandomSource random) {
    this(first, max, random, 1);
  }

  private Backoff(Duration first, Duration max, RandomSource random, int growthDivisor) {
    if (first.isNegative() || first.isZero() || max.compareTo(first) < 0) {
      throw new IllegalArgumentException("invalid backoff from " + first + " to " + max);
    }
    this.firstNanos = first.toNanos();
    this.maxNanos = max.toNanos();
    this.random = random;
    this.growthDivisor = growthDivisor;
    this.nextNanos = firstNanos;
  }

  /// A backoff whose delay grows by a quarter instead of doubling. It makes more attempts, and
  /// notices the end of a short outage sooner.
  public static Backoff gradual(Duration first, Duration max, RandomSource random) {
    return new Backoff(first, max, random, 4);
  }

  /// The next wait.
  public Duration next() {
    long delay = nextNanos;
    nextNanos = delay + Math.min(maxNanos - delay, delay / growthDivisor);
    long half = delay / 2;
    long jitter = Long.remainderUnsigned(random.nextLong(), half + 1);
    return Duration.ofNanos(half + jitter);
  }

  /// Resets the delay after a success.
  public void reset() {
    nextNanos = firstNanos;
  }
}
