package dev.cairn.store.split;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.lifecycle.InitialPeerState;
import dev.cairn.store.lifecycle.PeerRemoval;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.RegionApplier;
import dev.cairn.store.region.LocalPeerState;
import java.util.ArrayList;
import java.util.List;

/// Applies split entries.
///
/// Thread: any apply worker.

public final class SplitApplier {
  private final PeerServices services;
  private final SplitPeerCreator creator;

  public SplitApplier(PeerServices services, SplitPeerCreator creator) {
    this.services = services;
    this.creator = creator;
  }

  /// Writes the new Regions, the parent's new range and the applied index in one batch. Nothing
  /// acts on it until it is durable, so no replay after a crash crosses a split.
  public void apply(RegionApplier applier, SplitCommand split, Entry entry, ApplyContext context) {
    applier.writePrevious(context);
    var parent = applier.region();
    if (applier.state().merge() != null || split.validate(parent) != null) {
      applier.report(entry, new ApplyResult.SplitRejected(entry.index(), entry.term()), context);
      return;
    }
    applier.pause();
    var regions = split.apply(parent);
    var created = new ArrayList<Region>();
    for (var part : regions) {
      if (part.id() == parent.id()) {
        applier.stageState(applier.state().toNormal(part), context);
      } else if (creator.reserve(part)) {
        stageChild(part, context);
        created.add(part);
      } else {
        invalidateReads(parent.id());
        PeerRemoval.deleteRange(context.batch(), part.range());
      }
    }
    applier.writeThrough(RegionApplier.position(entry), context);
    var applied = new SplitMessage.Applied(entry.index(), entry.term(), regions, created);
    creator.persist(created, () -> applier.send(applied));
  }

  /// A child does not inherit the list of Regions merged into its parent: a store on which the
  /// parent lags still needs their peers, and a snapshot of the child must not replace them.
  private void stageChild(Region child, ApplyContext context) {
    var self = Invariant.present(child.peerOn(services.store()), "peer of a new region");
    InitialPeerState.stage(
        context.batch(),
        new LocalPeerState(LocalPeerState.Phase.NORMAL, child, self.id(), null, List.of()));
  }

  /// Fails the Region's reads until its peer publishes the smaller range.
  private void invalidateReads(long region) {
    var delegate = services.regions().get(region);
    if (delegate != null) {
      delegate.invalidate();
    }
  }
}
