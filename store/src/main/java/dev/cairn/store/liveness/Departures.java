package dev.cairn.store.liveness;

import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.peer.Serving;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the stores that were removed from the cluster, and tells the leaders that still have a
/// peer there to stop sending to it. The set stays small, and store ids are never reused.
///
/// Thread-safe.
final class Departures {
  private final RegionMap regions;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final Vigil vigil;
  private final Set<Long> departed = ConcurrentHashMap.newKeySet();
  private final Set<Long> lost = ConcurrentHashMap.newKeySet();

  Departures(RegionMap regions, MultiRaft<PeerMessage, ApplyResult> multiRaft, Vigil vigil) {
    this.regions = regions;
    this.multiRaft = multiRaft;
    this.vigil = vigil;
  }

  void add(long store) {
    departed.add(store);
    vigil.removed(store);
    regions.all().forEach(this::published);
  }

  /// Records a store that unsafe recovery declared failed. If it returns with its data, its
  /// messages may contradict what was decided without it.
  void lose(long store) {
    if (lost.add(store)) {
      add(store);
    }
  }

  /// Whether messages from `store` must be dropped.
  boolean isLost(long store) {
    return lost.contains(store);
  }

  /// Called when a Region's state or leader changes, since each new leader must be told again.
  void published(Serving serving) {
    if (departed.isEmpty() || !serving.standing().leads()) {
      return;
    }
    var region = serving.region();
    for (var peer : region.peers()) {
      if (departed.contains(peer.store())) {
        multiRaft.post(region.id(), new GroupEvent.StoreRemoved(peer.id()));
      }
    }
  }
}
