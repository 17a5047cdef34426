package dev.cairn.store.recovery;

import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.lifecycle.InitialPeerState;
import dev.cairn.store.lifecycle.PendingPeerCreations;
import dev.cairn.store.liveness.StoreLiveness;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.pd.LocalRecoveryPlan;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.split.SplitPeerCreator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes this store's part of an unsafe recovery plan. A repeated plan has no further effect.
/// Thread-safe.

public final class UnsafeRecoveryExecutor {
  private static final Logger log = LoggerFactory.getLogger(UnsafeRecoveryExecutor.class);

  private final PeerServices services;
  private final StoreLiveness liveness;
  private final PendingPeerCreations pendingPeers;
  private final SplitPeerCreator creator;
  private final Loops.Pool flusher;

  /// @param flusher runs the engine writes, one at a time
  public UnsafeRecoveryExecutor(
      PeerServices services,
      StoreLiveness liveness,
      PendingPeerCreations pendingPeers,
      SplitPeerCreator creator,
      Loops.Pool flusher) {
    this.services = services;
    this.liveness = liveness;
    this.pendingPeers = pendingPeers;
    this.creator = creator;
    this.flusher = flusher;
  }

  public void execute(LocalRecoveryPlan plan) {
    plan.failedStores().forEach(liveness::onStoreFailed);
    for (long region : plan.forceLeaders()) {
      services.multiRaft().trySend(region, new PeerMessage.EnterForceLeader(plan.failedStores()));
    }
    // If the queue is full, PD repeats the plan.
    plan.creates().forEach(region -> flusher.tryExecute(() -> createEmptyRegion(region)));
  }

  /// Takes the same steps as a split, but without data.
  private void createEmptyRegion(Region region) {
    var regions = services.regions();
    if (!pendingPeers.runIfNotPending(region.id(), () -> regions.tryClaim(region, List.of()))) {
      return;
    }
    var self = region.peerOn(services.store());
    if (self == null || !creator.reserve(region)) {
      // It exists already.
      regions.release(region.id());
      return;
    }
    log.atWarn()
        .addKeyValue("region", region.id())
        .addKeyValue("range", region.range())
        .log("unsafe recovery creates an empty region; the data of this range is lost");
    try (var batch = services.engine().batch()) {
      InitialPeerState.stage(
          batch, new LocalPeerState(LocalPeerState.Phase.NORMAL, region, self.id()));
      services.engine().write(batch);
    }
    creator.persist(List.of(region), () -> creator.create(region, true));
  }
}
