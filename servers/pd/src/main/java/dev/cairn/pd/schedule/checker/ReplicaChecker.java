package dev.cairn.pd.schedule.checker;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.rule.PlacementRule;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps every Region at the configured number of voters, none of them on a leaving store.
///
/// The first matching row applies:
///
/// | condition | operator |
/// |---|---|
/// | no leader, or in a joint state | none |
/// | a learner on a leaving store | remove-gone-learner |
/// | a learner on a disconnected or slow store, and a better store is free | remove-stuck-learner |
/// | a learner, and too few voters on remaining stores | promote-learner once it has caught up |
/// | a learner, and enough voters | remove-extra-learner |
/// | a voter on a leaving store, too many voters | remove-gone-replica |
/// | a voter on a leaving store | replace-gone-replica: add learner, promote, remove |
/// | too few voters | make-up-replica: add learner, promote |
/// | too many voters | remove-extra-replica |
///
/// A store is leaving if it is Down (no heartbeat for `max-store-down-time`), Offline or Tombstone.
/// An unknown store does not count as leaving, since it means that PD's metadata is wrong. A new
/// replica goes to the store with the fewest peers among those that are up, have free space and
/// hold no peer of the Region. Every decision follows from the Region's state alone, so losing an
/// operator is harmless.
public final class ReplicaChecker {
  private final StoreSetInformer informer;
  private final IntSupplier maxReplicas;
  private final IdAllocator ids;

  /// Creates a checker that allocates the ids of new peers from `ids`.
  public ReplicaChecker(StoreSetInformer informer, IntSupplier maxReplicas, IdAllocator ids) {
    this.informer = informer;
    this.maxReplicas = maxReplicas;
    this.ids = ids;
  }

  /// An operator that repairs `region`, or null.
  public @Nullable Operator check(RegionInfo region) {
    if (region.leader() == null || region.inJointState()) {
      return null;
    }
    int required = maxReplicas.getAsInt();
    var learners = region.learners();
    if (!learners.isEmpty()) {
      return checkLearner(region, learners, required);
    }
    var voters = region.voters();
    var leaving = voters.stream().filter(this::isLeaving).findFirst().orElse(null);
    if (leaving != null) {
      if (voters.size() > required) {
        return Operator.ofReplica(region, "remove-gone-replica", removeStep(leaving));
      }
      return replaceReplica(region, leaving);
    }
    if (voters.size() < required) {
      return makeUpReplica(region);
    }
    if (voters.size() > required) {
      return Operator.ofReplica(
          region, "remove-extra-replica", removeStep(selectPeerToRemove(region)));
    }
    return null;
  }

  /// Whether the Region has the configured voters, none on a leaving store, and no learners.
  public boolean isReplicated(RegionInfo region) {
    var voters = region.voters();
    return region.learners().isEmpty()
        && !region.inJointState()
        && voters.stream().noneMatch(this::isLeaving)
        && voters.size() == maxReplicas.getAsInt();
  }

  private @Nullable Operator checkLearner(RegionInfo region, List<Peer> learners, int required) {
    for (Peer learner : learners) {
      if (isLeaving(learner)) {
        return Operator.ofReplica(region, "remove-gone-learner", removeStep(learner));
      }
      if (!isHealthy(region, learner)
          && informer.shouldReplaceLearner(learner.store(), selectStoreToAdd(region))) {
        return Operator.ofReplica(region, "remove-stuck-learner", removeStep(learner));
      }
    }
    var learner = learners.getFirst();
    long remainingVoters = region.voters().stream().filter(voter -> !isLeaving(voter)).count();
    if (remainingVoters >= required) {
      return Operator.ofReplica(region, "remove-extra-learner", removeStep(learner));
    }
    return isHealthy(region, learner)
        ? Operator.ofReplica(
            region,
            "promote-learner",
            new OperatorStep.PromoteLearner(learner.id(), learner.store()))
        : null;
  }

  private @Nullable Operator makeUpReplica(RegionInfo region) {
    var store = selectStoreToAdd(region);
    if (store == null) {
      return null;
    }
    long peer = ids.next();
    return Operator.ofReplica(
        region,
        "make-up-replica",
        new OperatorStep.AddLearner(peer, store.id()),
        new OperatorStep.PromoteLearner(peer, store.id()));
  }

  private @Nullable Operator replaceReplica(RegionInfo region, Peer leaving) {
    var store = selectStoreToAdd(region);
    if (store == null) {
      return null;
    }
    long peer = ids.next();
    return Operator.ofReplica(
        region,
        "replace-gone-replica",
        new OperatorStep.AddLearner(peer, store.id()),
        new OperatorStep.PromoteLearner(peer, store.id()),
        removeStep(leaving));
  }

  private @Nullable StoreInfo selectStoreToAdd(RegionInfo region) {
    return informer.stores().stream()
        .filter(store -> store.acceptsReplicas() && store.withinLimit())
        .filter(store -> !PlacementRule.hasExclusiveLabel(store.meta()))
        .filter(store -> region.region().peerOn(store.id()) == null)
        .min(
            Comparator.comparing((StoreInfo store) -> informer.isSlow(store.id()))
                .thenComparingInt(store -> informer.peerCount(store.id()))
                .thenComparingLong(StoreInfo::id))
        .orElse(null);
  }

  /// The voter to remove: an unhealthy one, else the one on the store with the most peers. Among
  /// equally healthy voters the leader comes last.
  private Peer selectPeerToRemove(RegionInfo region) {
    return region.voters().stream()
        .max(
            Comparator.comparingInt((Peer peer) -> isHealthy(region, peer) ? 0 : 1)
                .thenComparingInt(peer -> region.isLeader(peer) ? 0 : 1)
                .thenComparingInt(peer -> informer.peerCount(peer.store()))
                .thenComparingLong(Peer::store))
        .orElseThrow();
  }

  private boolean isHealthy(RegionInfo region, Peer peer) {
    return RegionQuorum.isLive(region, peer, informer::store);
  }

  private boolean isLeaving(Peer peer) {
    var store = informer.store(peer.store());
    return store != null && store.isLeaving();
  }

  private static OperatorStep.RemovePeer removeStep(Peer peer) {
    return new OperatorStep.RemovePeer(peer.id(), peer.store());
  }
}
