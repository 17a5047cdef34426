package dev.cairn.dashboard;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.SchedulingCoordinator;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Takes a [RegionCensus] on demand, a chunk at a time so that heartbeats get the driver's lock in
/// between, and shares it among the requests of the next second. Thread-safe.
final class RegionCensusCache {
  private static final Duration AGE_MAX = Duration.ofSeconds(1);

  /// Twice the default interval of Region heartbeats.
  private static final Duration REPORTS_DUE_AFTER = Duration.ofMinutes(2);

  private final Clock clock;
  private final PlacementDriver driver;
  private final StoreStates stores;
  private final long termStartNanos;

  /// Weak, so that an unused dashboard does not keep old Region reports in memory.
  private WeakReference<@Nullable RegionCensus> cached = new WeakReference<>(null);

  private long cachedNanos;

  RegionCensusCache(LeaderState leader, StoreStates stores) {
    this.clock = leader.clock();
    this.driver = leader.driver();
    this.stores = stores;
    this.termStartNanos = clock.monotonicNanos();
  }

  synchronized RegionCensus get() {
    var census = cached.get();
    if (census == null
        || clock.monotonicNanos() - cachedNanos >= AGE_MAX.toNanos()
        || !census.diagnosis().liveStores().equals(stores.liveIds())) {
      census = new RegionCensus(driver.allRegions(), diagnosis());
      cached = new WeakReference<>(census);
      cachedNanos = clock.monotonicNanos();
    }
    return census;
  }

  /// A diagnosis by the current rules and store states.
  RegionDiagnosis diagnosis() {
    long sinceBootstrapMillis = clock.wallMillis() - driver.bootstrappedMillis();
    return new RegionDiagnosis(
        driver.inspect(SchedulingCoordinator::effectiveRules),
        stores.liveIds(),
        clock.monotonicNanos() - termStartNanos < REPORTS_DUE_AFTER.toNanos()
            || sinceBootstrapMillis < REPORTS_DUE_AFTER.toMillis());
  }
}
