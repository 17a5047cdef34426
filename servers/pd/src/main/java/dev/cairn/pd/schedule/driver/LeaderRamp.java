package dev.cairn.pd.schedule.driver;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.StoreStats;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Gives a restarted store its leaders back gradually, because its caches are empty and its code is
/// not compiled yet. Not thread-safe.
final class LeaderRamp {
  private static final Duration DURATION = Duration.ofSeconds(30);

  private final Clock clock;

  /// When each restarted store had caught up.
  private final Map<Long, Long> startNanos = new HashMap<>();

  LeaderRamp(Clock clock) {
    this.clock = clock;
  }

  /// A store is busy until it has caught up, and its ramp begins after that.
  void onHeartbeat(long store, StoreStats previous, StoreStats current) {
    boolean hasRestarted = previous.startTime() != 0 && previous.startTime() != current.startTime();
    if (hasRestarted || (startNanos.containsKey(store) && previous.busy())) {
      startNanos.put(store, clock.monotonicNanos());
    } else if (progress(store) == 1) {
      startNanos.remove(store);
    }
  }

  /// Whether balancing may add a leader to a store that has `leaders`, and will have about
  /// `expectedLeaders` in the end.
  boolean allowsAnother(long store, int leaders, double expectedLeaders) {
    double progress = progress(store);
    return progress == 1 || leaders < progress * expectedLeaders;
  }

  private double progress(long store) {
    var start = startNanos.get(store);
    return start == null
        ? 1
        : Math.min(1, (double) (clock.monotonicNanos() - start) / DURATION.toNanos());
  }
}
