package dev.cairn.store.lifecycle;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerLifecycle;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles a peer's lifecycle messages, and destroys the peer once it is removed.
///
/// Thread: the peer's poller.

public final class LifecycleHandler {
  private static final Logger log = LoggerFactory.getLogger(LifecycleHandler.class);

  private final LocalPeer peer;
  private final StalePeerChecker stalePeerChecker;
  private final ApplyBarrier barrier;
  private final PeerDestroyer destroyer;

  public LifecycleHandler(
      LocalPeer peer,
      StalePeerChecker stalePeerChecker,
      ApplyBarrier barrier,
      PeerDestroyer destroyer) {
    this.peer = peer;
    this.stalePeerChecker = stalePeerChecker;
    this.barrier = barrier;
    this.destroyer = destroyer;
  }

  public void handle(LifecycleMessage message) {
    switch (message) {
      case LifecycleMessage.Campaign _ -> peer.group().campaign();
      case LifecycleMessage.CheckStale _ -> peer.group().checkWithLeader();
      case LifecycleMessage.RemovedSelf _ -> destroy(peer.region());
      case LifecycleMessage.Removed(var stamp) ->
          destroyIfStale(stalePeerChecker.tombstoneIfStale(stamp));
      case LifecycleMessage.RegionFromPd(var region) ->
          destroyIfStale(stalePeerChecker.tombstoneIfStale(region));
      case LifecycleMessage.ApplyStalled(var unapplied) -> onApplyStalled(unapplied);
      case LifecycleMessage.CheckStalled _ -> {
        if (isStalled()) {
          stalePeerChecker.askPd();
        }
      }
      case LifecycleMessage.DataReleased _ -> destroyer.deleteLog(peer.group());
    }
  }

  private boolean isStalled() {
    return peer.lifecycle() instanceof PeerLifecycle.Stalled;
  }

  /// Reads end first: one that missed an undetermined write would imply that it did not commit.
  private void onApplyStalled(List<WriteListener> unapplied) {
    if (!peer.isStopped()) {
      peer.transitionTo(new PeerLifecycle.Stalled());
      peer.services().regions().markStalled(peer.region().id());
      log.atError()
          .addKeyValue("region", peer.region().id())
          .log("peer stopped, because a compare-and-swap or an ingest needs a corrupt file");
    }
    var undetermined =
        new WriteOutcome.Refused(new RegionError.Undetermined("the replica's data is corrupt"));
    unapplied.forEach(callback -> callback.accept(undetermined));
    if (peer.isApplying()) {
      peer.abandonApply();
      onApplyProgress();
    }
  }

  private void destroyIfStale(@Nullable Region last) {
    if (last != null) {
      destroy(last);
    }
  }

  /// Stops the peer and destroys it.
  ///
  /// @param last the newest known epoch and members; the tombstone answers other peers from them
  public void destroy(Region last) {
    if (peer.isStopped() && !isStalled()) {
      return;
    }
    if (peer.lifecycle()
        instanceof PeerLifecycle.ApplyingSnapshot(var incoming, _, var yieldAfter)) {
      peer.transitionTo(new PeerLifecycle.ApplyingSnapshot(incoming, last, yieldAfter));
      return;
    }
    Invariant.check(last.id() == peer.region().id(), "destroying a peer of another region");
    peer.transitionTo(new PeerLifecycle.Destroying(last));
    log.atInfo()
        .addKeyValue("region", last.id())
        .addKeyValue("peer", peer.group().self().id())
        .addKeyValue("epoch", last.epoch())
        .log("peer removed");
    onApplyProgress();
  }

  /// Continues a pending destruction. The peer's range is final only once everything is applied.
  public void onApplyProgress() {
    if (!(peer.lifecycle() instanceof PeerLifecycle.Destroying(var last))) {
      return;
    }
    if (peer.isApplying() && !barrier.isWaiting()) {
      peer.group().watchApplied();
      return;
    }
    barrier.cancel();
    var region = peer.region();
    destroyer.destroy(peer, new Region(region.id(), region.range(), last.epoch(), last.peers()));
  }
}
