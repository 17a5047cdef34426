package dev.cairn.store.snapshot;

import dev.cairn.engine.replicated.Region;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.region.LocalPeerState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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

  /// Frees the range of a peer that has stopped on request.
  void onPeerStopped(LocalPeerState peer) {
    long region = peer.region().id();
    lock.lock();
    try {
      pendingSnapshots.stream()
          .filter(pending -> pending.absorbed().contains(region))
          .filter(pending -> regions.overlapping(pending.snapshotRegion()).contains(region))
          .forEach(pending -> pending.stopped().add(peer));
    } finally {
      lock.unlock();
    }
    regions.remove(region);
    regions.release(region);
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
        var overlapping = regions.overlapping(pending.snapshotRegion());
        if (overlapping.isEmpty()) {
          pendingSnapshots.remove(pending);
          ready.add(pending);
        }
        overlapping.stream()
            .filter(pending.absorbed()::contains)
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
