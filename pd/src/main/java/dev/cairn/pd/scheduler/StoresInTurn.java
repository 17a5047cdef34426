package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Iterates over the stores round-robin, starting after the last one picked.
final class StoresInTurn {
  private StoresInTurn() {}

  static List<Store> after(long last, ClusterView view) {
    var stores = view.stores();
    var turn = new ArrayList<Store>(stores.size());
    stores.stream().filter(store -> store.id() > last).forEach(turn::add);
    stores.stream().filter(store -> store.id() <= last).forEach(turn::add);
    return turn;
  }

  /// The next store that the Region's replica on `source` may move to, or null.
  static @Nullable Store target(long last, ClusterView view, RegionInfo region, long source) {
    for (Store store : after(last, view)) {
      if (region.region().peerOn(store.id()) == null
          && view.takesReplicas(store)
          && view.mayMove(region, source, store.id())) {
        return store;
      }
    }
    return null;
  }
}
