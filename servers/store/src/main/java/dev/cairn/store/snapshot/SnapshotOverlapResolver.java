package dev.cairn.store.snapshot;

import dev.cairn.engine.replicated.Region;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.region.LocalPeerState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Frees the key range of a snapshot whose Region has absorbed others by merges. This store may
/// still hold lagging peers of those sources. Each is asked to stop, and the snapshot then replaces
/// all their data atomically, so that a crash never leaves only some of them.
///
/// Thread-safe.
public final class SnapshotOverlapResolver {
  private final RegionMap regions;
  private final LongConsumer requestStop;
  private final ReentrantLock lock = new ReentrantLock();
  private final List<PendingSnapshot> pendingSnapshots = new ArrayList<>();

  /// The Regions of the stopped peers whose data a snapshot has yet to delete.
  private final Set<Long> handedOver = new HashSet<>();

  private volatile boolean hasPending;

  private record PendingSnapshot(
      Region snapshotRegion,
      List<Long> absorbed,
      Set<Long> stopRequested,
      List<LocalPeerState> stopped,
      Consumer<List<LocalPeerState>> callback) {}

  /// @param requestStop asks the local peer of a Region to stop and then call [#onPeerStopped]
  public SnapshotOverlapResolver(RegionMap regions, LongConsumer requestStop) {
    this.regions = regions;
    this.requestStop = requestStop;
  }

  /// Calls `callback` with the stopped peers once no other local peer overlaps the Region.
  ///
  /// @param absorbed the Regions whose peers are asked to stop; other overlaps are waited out
  void resolve(
      Region snapshotRegion, List<Long> absorbed, Consumer<List<LocalPeerState>> callback) {
    var pending =
        new PendingSnapshot(snapshotRegion, absorbed, new HashSet<>(), new ArrayList<>(), callback);
    lock.lock();
    try {
      pendingSnapshots.add(pending);
      hasPending = true;
    } finally {
      lock.unlock();
    }
    onRangesChanged();
  }

  /// Hands a peer that has stopped on request to the first snapshot that waits for it. Its range
  /// stays claimed until [#onReplaced]: that snapshot deletes all of it, but may cover only a part.
  void onPeerStopped(LocalPeerState peer) {
    long region = peer.region().id();
    boolean isAwaited;
    lock.lock();
    try {
      if (handedOver.contains(region)) {
        return;
      }
      var first =
          pendingSnapshots.stream()
              .filter(pending -> pending.absorbed().contains(region))
              .filter(pending -> regions.overlapping(pending.snapshotRegion()).contains(region))
              .findFirst();
      isAwaited = first.isPresent();
      if (isAwaited) {
        first.orElseThrow().stopped().add(peer);
        handedOver.add(region);
        regions.claim(peer.region());
      }
      regions.remove(region);
    } finally {
      lock.unlock();
    }
    if (isAwaited) {
      onRangesChanged();
    } else {
      regions.release(region);
    }
  }

  /// Frees the ranges of stopped peers, once a snapshot has durably deleted their data.
  void onReplaced(List<LocalPeerState> sources) {
    for (var source : sources) {
      regions.release(source.region().id());
      lock.lock();
      try {
        handedOver.remove(source.region().id());
      } finally {
        lock.unlock();
      }
    }
  }

  /// Checks the waiting snapshots again, after a range was freed or changed its owner.
  public void onRangesChanged() {
    if (!hasPending) {
      return;
    }
    var ready = new ArrayList<PendingSnapshot>();
    var toStop = new ArrayList<Long>();
    lock.lock();
    try {
      for (var pending : List.copyOf(pendingSnapshots)) {
        var overlapping = new TreeSet<>(regions.overlapping(pending.snapshotRegion()));
        pending.stopped().forEach(peer -> overlapping.remove(peer.region().id()));
        if (overlapping.isEmpty()) {
          pendingSnapshots.remove(pending);
          ready.add(pending);
        }
        overlapping.stream()
            .filter(region -> pending.absorbed().contains(region) && !handedOver.contains(region))
            .filter(pending.stopRequested()::add)
            .forEach(toStop::add);
      }
      hasPending = !pendingSnapshots.isEmpty();
    } finally {
      lock.unlock();
    }
    toStop.forEach(requestStop::accept);
    ready.forEach(pending -> pending.callback().accept(List.copyOf(pending.stopped())));
  }
}
