package dev.cairn.store.split;

import dev.cairn.base.error.Invariant;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.WriteBatch;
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
import dev.cairn.store.region.LocalStateStorage;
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
  /// acts on it until a flush or [SplitReplay] is certain to preserve it in a crash.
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
        stageChild(part, services.store(), context.batch());
        created.add(part);
      } else {
        invalidateReads(parent.id());
        PeerRemoval.deleteRange(context.batch(), part.range());
      }
    }
    boolean replayable = created.size() == split.parts().size() && isReplayable(applier, created);
    applier.writeThrough(RegionApplier.position(entry), context);
    var applied = new SplitMessage.Applied(entry.index(), entry.term(), regions, created);
    if (replayable) {
      applier.send(new SplitMessage.Written(applied));
    } else {
      creator.persist(created, () -> applier.send(applied));
    }
  }

  /// Whether [SplitReplay] would find the new Regions missing after a crash, and could apply all
  /// entries up to this split.
  private boolean isReplayable(RegionApplier applier, List<Region> created) {
    return services.pd().formatLevel().includes(FormatLevel.LEVEL_3)
        && created.stream().allMatch(child -> services.localState(child.id()).isEmpty())
        && applier.flushBeforeSplitIndex()
            <= LocalStateStorage.appliedDurably(services.engine(), applier.region().id()).index();
  }

  /// A child does not inherit the list of Regions merged into its parent: a store on which the
  /// parent lags still needs their peers, and a snapshot of the child must not replace them.
  static LocalPeerState stageChild(Region child, long store, WriteBatch batch) {
    var self = Invariant.present(child.peerOn(store), "peer of a new region");
    var state = new LocalPeerState(LocalPeerState.Phase.NORMAL, child, self.id(), null, List.of());
    InitialPeerState.stage(batch, state);
    return state;
  }

  /// Fails the Region's reads until its peer publishes the smaller range.
  private void invalidateReads(long region) {
    var delegate = services.regions().get(region);
    if (delegate != null) {
      delegate.invalidate();
    }
  }
}
