package dev.cairn.pd.schedule.checker;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.util.ArrayList;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Removes peers whose store reports a corrupt data file in their range. The replica checker then
/// adds a new peer, which gets its data from the leader.
///
/// A peer is removed only under a live leader that is not damaged itself, so the last intact copy
/// is never removed, nor any copy if all are damaged.
public final class DamagedPeerChecker {
  private final StoreSetInformer informer;

  public DamagedPeerChecker(StoreSetInformer informer) {
    this.informer = informer;
  }

  /// Returns the next operator for a Region with damaged peers, or null.
  public @Nullable Operator check(RegionInfo region) {
    var damaged = firstDamaged(region);
    var leader = region.leader();
    if (damaged == null || leader == null || region.inJointState()) {
      return null;
    }
    var healthy =
        region.voters().stream()
            .filter(peer -> !isDamaged(region, peer))
            .filter(peer -> RegionQuorum.isLive(region, peer, informer::store))
            .min(
                Comparator.comparing((Peer peer) -> !region.isLeader(peer))
                    .thenComparingInt(peer -> informer.leaderCount(peer.store())))
            .orElse(null);
    if (healthy == null) {
      return null;
    }
    var steps = new ArrayList<OperatorStep>();
    if (isDamaged(region, leader)) {
      steps.add(new OperatorStep.TransferLeader(healthy.store()));
    } else if (region.isLeader(healthy) && keepsQuorum(region, damaged)) {
      steps.add(new OperatorStep.RemovePeer(damaged.id(), damaged.store()));
    }
    // Exempt from store limits: the store keeps the file until the last of these peers is gone.
    return steps.isEmpty()
        ? null
        : Operator.of(region, Operator.Kind.ADMIN, "remove-damaged-peer", steps);
  }

  /// Prefers a peer that is not live, since the quorum does not depend on it.
  private @Nullable Peer firstDamaged(RegionInfo region) {
    Peer found = null;
    for (var peer : region.region().peers()) {
      if (isDamaged(region, peer)
          && (found == null || !RegionQuorum.isLive(region, peer, informer::store))) {
        found = peer;
      }
    }
    return found;
  }

  private boolean keepsQuorum(RegionInfo region, Peer removed) {
    return removed.isLearner()
        || RegionQuorum.isMajority(
            RegionQuorum.liveVoters(region, removed.store(), informer::store),
            region.voters().size() - 1);
  }

  private boolean isDamaged(RegionInfo region, Peer peer) {
    var store = informer.store(peer.store());
    return store != null && store.stats().damagedRegions().contains(region.id());
  }
}
