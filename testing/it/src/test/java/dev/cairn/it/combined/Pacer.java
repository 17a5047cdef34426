package dev.cairn.it.combined;

import java.time.Duration;
import java.util.SplittableRandom;

/// Chooses the pauses between the steps of the load. They grow while the typical step is slow, so
/// that on a busy machine the servers keep enough processor time to hold their elections.
/// Thread-safe.
final class Pacer {
  private static final double NORMAL_STEP_NANOS = 20e6;
  private static final double SLOWDOWN_MAX = 15;
  private static final double ADJUSTMENT = 1.1;

  /// Follows the median of the steps' durations, which the few that a fault blocks do not move. It
  /// starts high, because new JVMs are slow.
  private double slowdown = SLOWDOWN_MAX / 3;

  /// Notes how long a step took, and returns the pause after it.
  synchronized Duration pauseAfter(long stepNanos, Duration normalPause, SplittableRandom random) {
    boolean isSlower = stepNanos > slowdown * NORMAL_STEP_NANOS;
    slowdown =
        Math.clamp(isSlower ? slowdown * ADJUSTMENT : slowdown / ADJUSTMENT, 1, SLOWDOWN_MAX);
    return Duration.ofNanos((long) (normalPause.toNanos() * slowdown * random.nextDouble(2)));
  }
}
