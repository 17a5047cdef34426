package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Iterates over the stores round-robin, starting after the last one picked.
final class RoundRobinStorePicker {
  private RoundRobinStorePicker() {}

  static List<StoreInfo> after(long last, SchedulerClusterView view) {
    var stores = view.stores();
    var ordered = new ArrayList<StoreInfo>(stores.size());
    stores.stream().filter(store -> store.id() > last).forEach(ordered::add);
    stores.stream().filter(store -> store.id() <= last).forEach(ordered::add);
    return ordered;
  }

  /// The next store that the Region's replica on `source` may move to, or null.
  static @Nullable StoreInfo nextTarget(
      long last, SchedulerClusterView view, RegionInfo region, long source) {
    for (StoreInfo store : after(last, view)) {
      if (region.region().peerOn(store.id()) == null
          && view.acceptsReplicas(store)
          && view.mayMove(region, source, store.id())) {
        return store;
      }
    }
    return null;
  }
}
