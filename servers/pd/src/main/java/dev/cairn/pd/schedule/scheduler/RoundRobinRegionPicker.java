package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Picks each store's Regions round-robin. A call tries only a few, so it stays cheap and every
/// Region is eventually tried. Not thread-safe.
final class RoundRobinRegionPicker {
  private static final int TRIES = 10;

  private final Map<Long, Long> lastPickedByStore = new HashMap<>();

  /// The first of the store's next few Regions that matches the filter, or null.
  @Nullable RegionInfo next(
      long store,
      NavigableSet<Long> regions,
      SchedulerClusterView view,
      Predicate<RegionInfo> filter) {
    int tries = Math.min(TRIES, regions.size());
    for (int i = 0; i < tries; i++) {
      var id = regions.higher(lastPickedByStore.getOrDefault(store, 0L));
      if (id == null) {
        id = regions.first();
      }
      lastPickedByStore.put(store, id);
      var region = view.region(id);
      if (region != null && filter.test(region)) {
        return region;
      }
    }
    return null;
  }
}
