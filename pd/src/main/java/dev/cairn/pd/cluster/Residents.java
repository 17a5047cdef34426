package dev.cairn.pd.cluster;

import dev.cairn.engine.replicated.Peer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Indexes Region ids by store and by the role of the peer there. Not thread-safe.
final class Residents {
  private final Map<Long, OfStore> stores = new HashMap<>();

  private record OfStore(TreeSet<Long> led, TreeSet<Long> following, TreeSet<Long> learning) {
    OfStore() {
      this(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }

    TreeSet<Long> shelf(RegionInfo region, Peer peer) {
      return region.isLeader(peer) ? led : peer.isLearner() ? learning : following;
    }
  }

  void add(RegionInfo region) {
    for (Peer peer : region.region().peers()) {
      stores.computeIfAbsent(peer.store(), _ -> new OfStore()).shelf(region, peer).add(region.id());
    }
  }

  void remove(RegionInfo region) {
    for (Peer peer : region.region().peers()) {
      var store = stores.get(peer.store());
      if (store != null) {
        store.shelf(region, peer).remove(region.id());
      }
    }
  }

  NavigableSet<Long> led(long store) {
    var found = stores.get(store);
    return found == null
        ? Collections.emptyNavigableSet()
        : Collections.unmodifiableNavigableSet(found.led);
  }

  NavigableSet<Long> following(long store) {
    var found = stores.get(store);
    return found == null
        ? Collections.emptyNavigableSet()
        : Collections.unmodifiableNavigableSet(found.following);
  }

  NavigableSet<Long> learning(long store) {
    var found = stores.get(store);
    return found == null
        ? Collections.emptyNavigableSet()
        : Collections.unmodifiableNavigableSet(found.learning);
  }
}
