package dev.cairn.pd.schedule.driver;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gives a restarted store its leaders back gradually, because its caches are empty and its code is
/// not fully compiled yet. The ramp pauses while the store serves its clients clearly more slowly
/// than the other stores. Not thread-safe.
final class LeaderRamp {
  private static final Duration DURATION = Duration.ofSeconds(30);

  /// A store that is still slow after this long is not slow because of its restart.
  private static final Duration PAUSES_END = Duration.ofMinutes(5);

  private final Clock clock;
  private final RequestLatencies latencies;
  private final Map<Long, Ramp> ramps = new HashMap<>();

  /// @param startNanos when the store had caught up
  /// @param progress from 0 to 1, at `updatedNanos`
  private record Ramp(long startNanos, long updatedNanos, double progress, boolean isPaused) {
    double progressAt(long nanos) {
      return isPaused
          ? progress
          : Math.min(1, progress + (double) (nanos - updatedNanos) / DURATION.toNanos());
    }
  }

  LeaderRamp(Clock clock) {
    this.clock = clock;
    this.latencies = new RequestLatencies(clock);
  }

  /// A store is busy until it has caught up and warmed up, and its ramp begins after that.
  void onHeartbeat(
      long store, StoreStats previous, StoreStats current, @Nullable RequestTotals requests) {
    boolean hasRestarted = previous.startTime() != 0 && previous.startTime() != current.startTime();
    if (hasRestarted) {
      latencies.forget(store);
    }
    if (requests != null) {
      latencies.record(store, requests);
    }
    long now = clock.monotonicNanos();
    var ramp = ramps.get(store);
    if (hasRestarted || (ramp != null && previous.busy())) {
      ramps.put(store, new Ramp(now, now, 0, false));
    } else if (ramp == null || ramp.progressAt(now) == 1) {
      ramps.remove(store);
    } else {
      boolean isPaused = now - ramp.startNanos < PAUSES_END.toNanos() && latencies.isSlowest(store);
      ramps.put(store, new Ramp(ramp.startNanos, now, ramp.progressAt(now), isPaused));
    }
  }

  /// Whether balancing may add a leader to a store that has `leaders`, and will have about
  /// `expectedLeaders` in the end.
  boolean allowsAnother(long store, int leaders, double expectedLeaders) {
    var ramp = ramps.get(store);
    if (ramp == null) {
      return true;
    }
    double progress = ramp.progressAt(clock.monotonicNanos());
    return !ramp.isPaused && (progress == 1 || leaders < progress * expectedLeaders);
  }
}
