package dev.cairn.multiraft.group;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Finds the longest pause of proposals that keeps the cores busy. Up to that length, a write waits
/// in the pause instead of waiting for a core, and the larger rounds save CPU time. Thread-safe.
public final class AffordablePause implements LongSupplier {
  private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final double GROWTH = 1.125;
  private static final long STEP_NANOS = 1_000_000;
  private static final double DECAY = 0.75;

  private final Clock clock;
  private final BooleanSupplier wasBusy;
  private final long nanosMax;
  private long measuredNanos;
  private long nanos;

  /// @param wasBusy whether the store has kept the cores busy since its previous call
  public AffordablePause(Clock clock, BooleanSupplier wasBusy, Duration max) {
    this.clock = clock;
    this.wasBusy = wasBusy;
    this.nanosMax = max.toNanos();
    this.measuredNanos = clock.monotonicNanos();
  }

  /// The length in nanoseconds.
  @Override
  public synchronized long getAsLong() {
    long now = clock.monotonicNanos();
    double intervals = (double) (now - measuredNanos) / INTERVAL_NANOS;
    if (intervals >= 1) {
      measuredNanos = now;
      nanos =
          wasBusy.getAsBoolean()
              ? Math.min(nanosMax, (long) (nanos * GROWTH) + STEP_NANOS)
              : (long) (nanos * Math.pow(DECAY, intervals));
    }
    return nanos;
  }
}
