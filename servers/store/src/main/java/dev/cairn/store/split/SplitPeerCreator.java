package dev.cairn.store.split;

import dev.cairn.base.env.Loops;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.Group;
import dev.cairn.store.lifecycle.BatchingExecutor;
import dev.cairn.store.lifecycle.InitialPeerState;
import dev.cairn.store.lifecycle.PeerDestroyer;
import dev.cairn.store.lifecycle.PeerRegistry;
import dev.cairn.store.lifecycle.PendingPeerCreations;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerLifecycle;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Creates the peers of new Regions whose data is already on this store: [#reserve], then
/// [#persist] or [#startLogs], then [#create]. Thread-safe.

public final class SplitPeerCreator {
  private final PeerServices services;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final PeerRegistry registry;
  private final PendingPeerCreations pendingPeers;
  private final PeerDestroyer destroyer;
  private final BatchingExecutor<PersistTask> persistTasks;
  private final Queue<PersistTask> logTasks = new ConcurrentLinkedQueue<>();

  private record PersistTask(List<Region> regions, Runnable callback) {}

  public SplitPeerCreator(
      PeerServices services,
      PeerRegistry registry,
      PendingPeerCreations pendingPeers,
      PeerDestroyer destroyer,
      Loops.Pool flusher) {
    this.services = services;
    this.multiRaft = services.multiRaft();
    this.registry = registry;
    this.pendingPeers = pendingPeers;
    this.destroyer = destroyer;
    this.persistTasks =
        new BatchingExecutor<>(flusher, BatchingExecutor.FLUSH_BATCH_MAX, this::persistAll);
  }

  /// Returns whether this store is to have a peer of the new Region. If so, nothing else creates or
  /// destroys one until [#create].
  public boolean reserve(Region region) {
    var self = region.peerOn(services.store());
    return self != null
        && pendingPeers.reserveForSplit(region.id(), () -> isNew(region.id(), self.id()));
  }

  /// A peer that already has data got it from a snapshot taken after a merge, and so is ahead of
  /// this split.
  private boolean isNew(long region, long peerId) {
    return multiRaft.peerOf(region) <= peerId
        && services
            .localState(region)
            .map(state -> state.isTombstone() && state.peerId() < peerId)
            .orElse(true);
  }

  /// Flushes the engine and starts the Regions' Raft logs, then runs `callback` on the flush
  /// thread.
  public void persist(List<Region> regions, Runnable callback) {
    persistTasks.add(new PersistTask(regions, callback));
  }

  private void persistAll(List<PersistTask> tasks) {
    services.engine().flush();
    initLogs(tasks);
  }

  /// Like [#persist] without the flush. It uses the log writer, because the flush thread may be
  /// busy. Thread: the poller of `parent`.
  void startLogs(Group parent, List<Region> regions, Runnable callback) {
    logTasks.add(new PersistTask(regions, callback));
    parent.afterWrites(this::startQueuedLogs);
  }

  /// Concurrent splits share one fdatasync.
  private void startQueuedLogs() {
    var tasks = new ArrayList<PersistTask>();
    for (var task = logTasks.poll(); task != null; task = logTasks.poll()) {
      tasks.add(task);
    }
    initLogs(tasks);
  }

  private void initLogs(List<PersistTask> tasks) {
    // The log of an open, uninitialized peer is started when that peer is replaced.
    var unopened =
        tasks.stream()
            .flatMap(task -> task.regions().stream())
            .map(Region::id)
            .filter(region -> multiRaft.peerOf(region) == 0)
            .toList();
    InitialPeerState.initLogs(services.log(), unopened, ApplyState.INITIAL);
    tasks.forEach(task -> task.callback().run());
  }

  /// Opens the Region's peer, in place of an uninitialized one if a message has created that.
  ///
  /// @param campaign whether the peer starts an election at once
  public void create(Region region, boolean campaign) {
    if (multiRaft.peerOf(region.id()) == 0) {
      open(region.id(), campaign);
    } else {
      multiRaft.send(region.id(), new SplitMessage.Initialize(region, campaign));
    }
  }

  /// Thread: the poller of `peer`.
  void replaceUninitialized(LocalPeer peer, Region region, boolean campaign) {
    if (peer.lifecycle() instanceof PeerLifecycle.Destroying(var last)) {
      destroyer.destroySplitPeer(
          peer, new Region(region.id(), region.range(), last.epoch(), last.peers()));
      return;
    }
    peer.transitionTo(new PeerLifecycle.Stopped());
    peer.group()
        .afterWrites(() -> {
          registry.close(region.id());
          InitialPeerState.initLog(services.log(), region.id(), ApplyState.INITIAL);
          open(region.id(), campaign);
        });
  }

  private void open(long region, boolean campaign) {
    pendingPeers.finishCreate(
        region,
        () -> {
          var state = services.localState(region).orElseThrow();
          Invariant.check(
              state.phase() == LocalPeerState.Phase.NORMAL,
              () -> "unexpected state of a split peer: " + state);
          registry.openInitialized(state);
        });
    if (campaign) {
      multiRaft.trySend(region, new LifecycleMessage.Campaign());
    }
  }
}
