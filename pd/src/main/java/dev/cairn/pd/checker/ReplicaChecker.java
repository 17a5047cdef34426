package dev.cairn.pd.checker;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.Step;
import dev.cairn.pd.rule.Rule;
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
  private final StoreBoard board;
  private final IntSupplier wantedReplicas;
  private final IdAllocator ids;

  /// Creates a checker that allocates the ids of new peers from `ids`.
  public ReplicaChecker(StoreBoard board, IntSupplier wantedReplicas, IdAllocator ids) {
    this.board = board;
    this.wantedReplicas = wantedReplicas;
    this.ids = ids;
  }

  /// An operator that repairs `region`, or null.
  public @Nullable Operator check(RegionInfo region) {
    if (region.leader() == null || region.inJointState()) {
      return null;
    }
    int wanted = wantedReplicas.getAsInt();
    var learners = region.learners();
    if (!learners.isEmpty()) {
      return checkLearner(region, learners, wanted);
    }
    var voters = region.voters();
    var leaving = voters.stream().filter(this::isLeaving).findFirst().orElse(null);
    if (leaving != null) {
      if (voters.size() > wanted) {
        return Operator.on(region, "remove-gone-replica", removal(leaving));
      }
      return replace(region, leaving);
    }
    if (voters.size() < wanted) {
      return makeUp(region);
    }
    if (voters.size() > wanted) {
      return Operator.on(region, "remove-extra-replica", removal(leastUseful(region)));
    }
    return null;
  }

  /// Whether the Region has the configured voters, none on a leaving store, and no learners.
  public boolean isComplete(RegionInfo region) {
    var voters = region.voters();
    return region.learners().isEmpty()
        && !region.inJointState()
        && voters.stream().noneMatch(this::isLeaving)
        && voters.size() == wantedReplicas.getAsInt();
  }

  private @Nullable Operator checkLearner(RegionInfo region, List<Peer> learners, int wanted) {
    for (Peer learner : learners) {
      if (isLeaving(learner)) {
        return Operator.on(region, "remove-gone-learner", removal(learner));
      }
      if (!isWell(region, learner) && board.shouldReplaceLearner(learner.store(), target(region))) {
        return Operator.on(region, "remove-stuck-learner", removal(learner));
      }
    }
    var learner = learners.getFirst();
    long staying = region.voters().stream().filter(voter -> !isLeaving(voter)).count();
    if (staying >= wanted) {
      return Operator.on(region, "remove-extra-learner", removal(learner));
    }
    return isWell(region, learner)
        ? Operator.on(region, "promote-learner", new Step.Promote(learner.id(), learner.store()))
        : null;
  }

  private @Nullable Operator makeUp(RegionInfo region) {
    var store = target(region);
    if (store == null) {
      return null;
    }
    long peer = ids.next();
    return Operator.on(
        region,
        "make-up-replica",
        new Step.AddLearner(peer, store.id()),
        new Step.Promote(peer, store.id()));
  }

  private @Nullable Operator replace(RegionInfo region, Peer leaving) {
    var store = target(region);
    if (store == null) {
      return null;
    }
    long peer = ids.next();
    return Operator.on(
        region,
        "replace-gone-replica",
        new Step.AddLearner(peer, store.id()),
        new Step.Promote(peer, store.id()),
        removal(leaving));
  }

  private @Nullable Store target(RegionInfo region) {
    return board.stores().stream()
        .filter(store -> store.takesReplicas() && store.withinLimit())
        .filter(store -> !Rule.isSetApart(store.meta()))
        .filter(store -> region.region().peerOn(store.id()) == null)
        .min(
            Comparator.comparing((Store store) -> board.isSlow(store.id()))
                .thenComparingInt(store -> board.peers(store.id()))
                .thenComparingLong(Store::id))
        .orElse(null);
  }

  /// The voter to remove: an unhealthy one, else the one on the store with the most peers. Among
  /// equally healthy voters the leader comes last.
  private Peer leastUseful(RegionInfo region) {
    return region.voters().stream()
        .max(
            Comparator.comparingInt((Peer peer) -> isWell(region, peer) ? 0 : 1)
                .thenComparingInt(peer -> region.isLeader(peer) ? 0 : 1)
                .thenComparingInt(peer -> board.peers(peer.store()))
                .thenComparingLong(Peer::store))
        .orElseThrow();
  }

  private boolean isWell(RegionInfo region, Peer peer) {
    return Quorum.isLive(region, peer, board::store);
  }

  private boolean isLeaving(Peer peer) {
    var store = board.store(peer.store());
    return store != null && store.isLeaving();
  }

  private static Step.RemovePeer removal(Peer peer) {
    return new Step.RemovePeer(peer.id(), peer.store());
  }
}
