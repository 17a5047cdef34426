package dev.cairn.pd.cluster;

import dev.cairn.engine.replicated.Peer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/// Indexes Region ids by store and by the role of the peer there. Not thread-safe.
final class StoreRegionIndex {
  private static final RegionIdsByRole NONE = new RegionIdsByRole();

  private final Map<Long, RegionIdsByRole> stores = new HashMap<>();

  private record RegionIdsByRole(
      TreeSet<Long> leaders, TreeSet<Long> followers, TreeSet<Long> learners) {
    RegionIdsByRole() {
      this(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }

    TreeSet<Long> idsForRole(RegionInfo region, Peer peer) {
      return region.isLeader(peer) ? leaders : peer.isLearner() ? learners : followers;
    }
  }

  void add(RegionInfo region) {
    for (Peer peer : region.region().peers()) {
      stores
          .computeIfAbsent(peer.store(), _ -> new RegionIdsByRole())
          .idsForRole(region, peer)
          .add(region.id());
    }
  }

  void remove(RegionInfo region) {
    for (Peer peer : region.region().peers()) {
      var store = stores.get(peer.store());
      if (store != null) {
        store.idsForRole(region, peer).remove(region.id());
      }
    }
  }

  /// The stores that have, or have had, a peer.
  Set<Long> storeIds() {
    return Collections.unmodifiableSet(stores.keySet());
  }

  NavigableSet<Long> leaderRegionIds(long store) {
    return Collections.unmodifiableNavigableSet(stores.getOrDefault(store, NONE).leaders);
  }

  NavigableSet<Long> followerRegionIds(long store) {
    return Collections.unmodifiableNavigableSet(stores.getOrDefault(store, NONE).followers);
  }

  NavigableSet<Long> learnerRegionIds(long store) {
    return Collections.unmodifiableNavigableSet(stores.getOrDefault(store, NONE).learners);
  }
}
