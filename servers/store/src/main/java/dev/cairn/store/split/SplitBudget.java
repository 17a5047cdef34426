package dev.cairn.store.split;

import dev.cairn.base.env.Clock;
import dev.cairn.base.rate.TokenBucket;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.region.RegionSize;

/// Paces the splits of Regions that are too large only before compression. Releases up to 0.4
/// measured the size on disk, so after an upgrade most Regions of a store may be due at once.
/// Thread-safe.
final class SplitBudget {
  /// With the default Region size, this keeps up with 128 MiB of new data a second.
  private static final double SPLITS_PER_SECOND = 0.5;

  static final int BURST = 32;

  private final Clock clock;
  private final TokenBucket splits = new TokenBucket(SPLITS_PER_SECOND, BURST);

  SplitBudget(Clock clock) {
    this.clock = clock;
  }

  /// Whether an oversized Region may split now. Otherwise a later check asks again.
  synchronized boolean allows(CoprocessorSettings limits, RegionSize compressed) {
    if (compressed.parts(limits) > 1) {
      return true;
    }
    long now = clock.monotonicNanos();
    if (splits.balance(now) < 1) {
      return false;
    }
    splits.take(1, now);
    return true;
  }
}
