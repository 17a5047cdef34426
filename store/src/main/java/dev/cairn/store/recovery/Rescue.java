package dev.cairn.store.recovery;

import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.lifecycle.Birth;
import dev.cairn.store.lifecycle.Cradle;
import dev.cairn.store.liveness.StoreLiveness;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.PeerState;
import dev.cairn.store.report.RescueOrder;
import dev.cairn.store.split.SplitPeerCreator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes this store's part of an unsafe recovery plan. A repeated plan has no further effect.
/// Thread-safe.

public final class Rescue {
  private static final Logger log = LoggerFactory.getLogger(Rescue.class);

  private final PeerServices services;
  private final StoreLiveness liveness;
  private final Cradle pendingPeers;
  private final SplitPeerCreator creator;
  private final Loops.Pool flusher;

  /// @param flusher runs the engine writes, one at a time
  public Rescue(
      PeerServices services,
      StoreLiveness liveness,
      Cradle pendingPeers,
      SplitPeerCreator creator,
      Loops.Pool flusher) {
    this.services = services;
    this.liveness = liveness;
    this.pendingPeers = pendingPeers;
    this.creator = creator;
    this.flusher = flusher;
  }

  public void execute(RescueOrder plan) {
    plan.lost().forEach(liveness::onStoreFailed);
    for (long region : plan.lead()) {
      services.multiRaft().trySend(region, new PeerMessage.EnterForceLeader(plan.lost()));
    }
    // If the queue is full, PD repeats the plan.
    plan.create().forEach(region -> flusher.tryExecute(() -> createEmptyRegion(region)));
  }

  /// Takes the same steps as a split, but without data.
  private void createEmptyRegion(Region region) {
    var regions = services.regions();
    if (!pendingPeers.ifFree(region.id(), () -> regions.tryClaim(region, List.of()))) {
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
      Birth.stage(batch, new PeerState(PeerState.Phase.NORMAL, region, self.id()));
      services.engine().write(batch);
    }
    creator.persist(List.of(region), () -> creator.create(region, true));
  }
}
