package dev.cairn.store.liveness;

import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.peer.Serving;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Which stores were removed from the cluster, and who has to know: leaders of Regions that still
/// name a peer there stop speaking to it. Few, and their ids never come again.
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

  /// That store was removed.
  void add(long store) {
    departed.add(store);
    vigil.removed(store);
    regions.all().forEach(this::published);
  }

  /// That store was removed because its data is lost. Should it come back with it all the same,
  /// what it says may contradict what was decided without it.
  void lose(long store) {
    if (lost.add(store)) {
      add(store);
    }
  }

  /// Whether nobody listens to that store any more.
  boolean isLost(long store) {
    return lost.contains(store);
  }

  /// A Region is described or led anew: a new leader has to hear of it, too.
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
