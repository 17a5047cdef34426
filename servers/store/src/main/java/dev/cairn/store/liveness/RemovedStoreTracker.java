package dev.cairn.store.liveness;

import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.peer.RegionMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the stores that were removed from the cluster, and tells the leaders that still have a
/// peer there to stop sending to it. The set stays small, and store ids are never reused.
///
/// Thread-safe.
final class RemovedStoreTracker {
  private final RegionMap regions;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final StoreLivenessMonitor monitor;
  private final Set<Long> removed = ConcurrentHashMap.newKeySet();
  private final Set<Long> failed = ConcurrentHashMap.newKeySet();

  RemovedStoreTracker(
      RegionMap regions,
      MultiRaft<PeerMessage, ApplyResult> multiRaft,
      StoreLivenessMonitor monitor) {
    this.regions = regions;
    this.multiRaft = multiRaft;
    this.monitor = monitor;
  }

  void add(long store) {
    removed.add(store);
    monitor.onStoreRemoved(store);
    regions.all().forEach(this::onPublish);
  }

  /// Records a store that unsafe recovery declared failed. If it returns with its data, its
  /// messages may contradict what was decided without it.
  void addFailed(long store) {
    if (failed.add(store)) {
      add(store);
    }
  }

  /// Whether messages from `store` must be dropped.
  boolean isFailed(long store) {
    return failed.contains(store);
  }

  /// Called when a Region's state or leader changes, since each new leader must be told again.
  void onPublish(ReadDelegate delegate) {
    if (removed.isEmpty() || !delegate.role().isLeader()) {
      return;
    }
    var region = delegate.region();
    for (var peer : region.peers()) {
      if (removed.contains(peer.store())) {
        multiRaft.post(region.id(), new GroupEvent.StoreRemoved(peer.id()));
      }
    }
  }
}
