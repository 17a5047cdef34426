package dev.cairn.store.snapshot;

import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.SnapshotStatus;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.store.lifecycle.ApplyBarrier;
import dev.cairn.store.lifecycle.LifecycleHandler;
import dev.cairn.store.lifecycle.PendingPeerCreations;
import dev.cairn.store.merge.MergeHandler;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerLifecycle;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.write.WriteQueue;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends and installs a peer's snapshots, and stops the peer if another's snapshot replaces its
/// data.
///
/// Thread: the peer's poller.
public final class SnapshotHandler {
  private static final Logger log = LoggerFactory.getLogger(SnapshotHandler.class);
  private static final long FIRST_VERSION = 1;

  private final LocalPeer peer;
  private final Group group;
  private final PeerServices services;
  private final Dependencies deps;
  private final boolean createdBySplit;
  private final SentSnapshots sent;
  private int ticks;

  /// Whether the peer has stopped for another's snapshot and still waits for apply.
  private boolean yielding;

  /// The store's snapshot services, and the other operations that a snapshot involves.
  public record Dependencies(
      SnapshotManager manager,
      SnapshotOverlapResolver overlaps,
      PendingPeerCreations pendingPeers,
      WriteQueue writes,
      LifecycleHandler lifecycle,
      MergeHandler merge,
      ApplyBarrier barrier) {}

  public SnapshotHandler(LocalPeer peer, Dependencies deps) {
    this.peer = peer;
    this.group = peer.group();
    this.services = peer.services();
    this.deps = deps;
    this.sent = new SentSnapshots(services.clock());
    this.createdBySplit =
        group.applied() == ApplyState.INITIAL.index()
            && peer.region().epoch().version() > FIRST_VERSION;
  }

  public void tick() {
    ticks++;
  }

  public void send(PeerRef to) {
    if (createdBySplit && ticks < PeerServices.SPLIT_WAIT_TICKS) {
      // The other store gets the data as soon as it applies the split.
      group.refuseSnapshot(to.id());
      return;
    }
    boolean started =
        deps.manager()
            .send(
                group,
                group.term(),
                to,
                peer.stamp(),
                delivered -> {
                  var status = delivered ? SnapshotStatus.DELIVERED : SnapshotStatus.FAILED;
                  services
                      .multiRaft()
                      .post(group.id(), new GroupEvent.SnapshotSent(to.id(), status));
                });
    if (started) {
      sent.add(to.id(), group.term(), group.applied());
    }
  }

  /// See [SentSnapshots#lowestPendingIndex].
  public long lowestPendingIndex() {
    return sent.lowestPendingIndex(group.term(), group.status().peers());
  }

  /// Claims the snapshot's range. Fails while entries are being applied, since one may be a split,
  /// and if the range overlaps a peer that was not merged into this Region.
  public boolean tryAccept(ReceivedSnapshot files) {
    var header = SnapshotHeader.decode(files.header());
    var region = header.region();
    boolean accepted =
        region.id() == group.id()
            && !peer.isApplying()
            && deps.pendingPeers()
                .runIfNotPending(
                    region.id(), () -> services.regions().tryClaim(region, header.absorbed()));
    if (accepted) {
      peer.transitionTo(new PeerLifecycle.SnapshotAccepted(files));
    }
    return accepted;
  }

  /// Deletes a snapshot's files. Any thread, for a snapshot that was not accepted.
  public void discard(ReceivedSnapshot files) {
    if (peer.lifecycle() instanceof PeerLifecycle.SnapshotAccepted(var accepted)
        && accepted.equals(files)) {
      peer.transitionTo(new PeerLifecycle.Running());
      services.regions().release(group.id());
    }
    deps.manager().discard(files.directory());
  }

  /// Returns the task that starts the installation, after everything that is yet to be applied.
  public ApplyTask install(SnapshotMeta meta, ReceivedSnapshot files) {
    var header = SnapshotHeader.decode(files.header());
    var incoming =
        new LocalPeerState(
            LocalPeerState.Phase.NORMAL,
            header.region(),
            group.self().id(),
            null,
            header.absorbed());
    peer.transitionTo(new PeerLifecycle.ApplyingSnapshot(incoming, null, false));
    peer.disableReads();
    var old = peer.isInitialized() ? peer.region() : null;
    Consumer<List<LocalPeerState>> replaceData =
        sources -> {
          var replaced = new SnapshotInstaller.Replaced(old, sources);
          deps.manager()
              .install(
                  meta, header, group.self().id(), replaced, files, () -> onDurable(meta, sources));
        };
    return context -> {
      context.writeBatch();
      services.safePoints().persist(header.gcSafePoints());
      deps.overlaps().resolve(header.region(), header.absorbed(), replaceData);
    };
  }

  /// Thread: the one that installs snapshots.
  private void onDurable(SnapshotMeta meta, List<LocalPeerState> replacedSources) {
    deps.overlaps().onReplaced(replacedSources);
    group.reportInstalled(meta);
    for (var source : replacedSources) {
      services.multiRaft().send(source.region().id(), new LifecycleMessage.DataReleased());
    }
  }

  public void onInstalled(SnapshotMeta meta) {
    if (!(peer.lifecycle() instanceof PeerLifecycle.ApplyingSnapshot applying)) {
      throw new IllegalStateException("snapshot installed in state " + peer.lifecycle());
    }
    var state = applying.incoming();
    peer.services().writeTrackers().onSnapshotInstalled(state.region().range());
    peer.transitionTo(new PeerLifecycle.Running());
    peer.initialize(state.region());
    deps.writes().abandon("a snapshot replaced the log");
    group.submitApply(_ -> peer.applier().reset(state));
    deps.merge().onLogCompacted(meta.index());
    log.atInfo()
        .addKeyValue("region", group.id())
        .addKeyValue("peer", group.self().id())
        .addKeyValue("index", meta.index())
        .log("snapshot applied");
    peer.publish();
    if (applying.destroyAfter() != null) {
      deps.lifecycle().destroy(applying.destroyAfter());
    } else if (applying.yieldAfter()) {
      yieldToSnapshot();
    }
    deps.merge().onSnapshotCovered(state.mergedSources());
  }

  /// Stops this peer, because a snapshot of the Region that it was merged into replaces its data.
  public void yieldToSnapshot() {
    switch (peer.lifecycle()) {
      case PeerLifecycle.ApplyingSnapshot(var incoming, var destroyAfter, _) ->
          peer.transitionTo(new PeerLifecycle.ApplyingSnapshot(incoming, destroyAfter, true));
      case PeerLifecycle.Running _ -> {
        peer.transitionTo(new PeerLifecycle.Stopped());
        startYielding();
      }
      case PeerLifecycle.Stopped _ -> startYielding();
      case PeerLifecycle.SnapshotAccepted _ ->
          throw new IllegalStateException("message handled while Raft decides on a snapshot");
      // The range becomes free when the data is deleted.
      case PeerLifecycle.Stalled _, PeerLifecycle.Destroying _ -> {}
    }
  }

  private void startYielding() {
    yielding = true;
    onApplyProgress();
  }

  /// Hands a yielding peer to the snapshot once everything is applied. A merge target that waits
  /// for its source need not finish, since the source yields as well.
  public void onApplyProgress() {
    if (!yielding) {
      return;
    }
    if (peer.isApplying() && !deps.barrier().isWaiting()) {
      group.watchApplied();
      return;
    }
    yielding = false;
    deps.barrier().cancel();
    deps.overlaps().onPeerStopped(services.localState(group.id()).orElseThrow());
  }
}
