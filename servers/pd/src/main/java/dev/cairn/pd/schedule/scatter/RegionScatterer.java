package dev.cairn.pd.schedule.scatter;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.checker.StoreSetInformer;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Spreads the Regions of a group over the stores, one Region at a time. Each voter moves to the
/// store with the fewest peers of the group so far, or stays if its own store has no more. The
/// store with the fewest leaders of the group gets the leader. A group thus ends up evenly spread,
/// whatever else the stores hold. Regions without a group name form one group.
///
/// A store that is full, disconnected or leaving gets no peers. A Region with missing or lagging
/// replicas is rejected and may be retried.
///
/// Not thread-safe.
public final class RegionScatterer {
  /// The operator description that clients match when they wait for a scatter to finish.
  public static final String DESCRIPTION = "scatter-region";

  private final StoreSetInformer informer;
  private final IntSupplier maxReplicas;
  private final IdAllocator ids;
  private final ScatterGroupCache groups;

  /// Creates a scatterer that allocates the ids of new peers from `ids`.
  public RegionScatterer(
      StoreSetInformer informer, IntSupplier maxReplicas, IdAllocator ids, Clock clock) {
    this.informer = informer;
    this.maxReplicas = maxReplicas;
    this.ids = ids;
    this.groups = new ScatterGroupCache(clock);
  }

  /// Plans the scatter of `region` within a group, and counts it as placed from now on.
  ///
  /// @param status the status of the Region's running or most recent operator, or null
  public ScatterResult scatter(
      RegionInfo region, String groupName, @Nullable OperatorStatus status) {
    var group = groups.getOrCreate(groupName);
    if (status != null
        && status.state() == OperatorStatus.State.RUNNING
        && !status.operator().kind().isBalancing()) {
      var operator = status.operator();
      return operator.equals(group.operators().get(region.id()))
              && operator.originEpoch().version() == region.region().epoch().version()
          ? new ScatterResult.Done()
          : new ScatterResult.Refused(
              "region %d is busy with '%s'".formatted(region.id(), operator.description()));
    }
    var leader = region.leader();
    var rejectReason = leader == null ? "has no leader" : rejectReason(region);
    if (leader == null || rejectReason != null) {
      return new ScatterResult.Refused("region " + region.id() + " " + rejectReason);
    }
    var plan = planPlacement(region, leader, group);
    plan.stores().forEach(group.peers()::increment);
    group.leaders().increment(plan.leader());
    var steps = buildSteps(plan, region, leader);
    if (steps.isEmpty()) {
      return new ScatterResult.Done();
    }
    var operator = Operator.of(region, Operator.Kind.SCATTER, DESCRIPTION, steps);
    group.operators().put(region.id(), operator);
    return new ScatterResult.OperatorNeeded(operator);
  }

  private @Nullable String rejectReason(RegionInfo region) {
    if (region.inJointState()) {
      return "has a conf change in progress";
    }
    long remainingStores = informer.stores().stream().filter(store -> !store.isLeaving()).count();
    boolean replicated =
        region.learners().isEmpty()
            && region.voters().size() == Math.min(maxReplicas.getAsInt(), remainingStores)
            && region.voters().stream().allMatch(this::isOnRemainingStore);
    if (!replicated) {
      return "is not fully replicated";
    }
    // Peers are briefly pending after a split, and a pending peer cannot become leader.
    return region.voters().stream().anyMatch(voter -> isLagging(region, voter))
        ? "has a replica that is not up to date yet"
        : null;
  }

  private boolean isLagging(RegionInfo region, Peer peer) {
    var store = informer.store(peer.store());
    return store != null && store.isLive() && region.isPending(peer) && !region.isDown(peer);
  }

  private boolean isOnRemainingStore(Peer peer) {
    var store = informer.store(peer.store());
    return store != null && !store.isLeaving();
  }

  private ScatterPlan planPlacement(RegionInfo region, Peer leader, ScatterGroupCache.Group group) {
    var targets = new TreeMap<Long, Long>();
    var selected = new HashSet<Long>();
    var candidates = new ArrayList<Long>();
    for (Peer voter : region.voters()) {
      long from = voter.store();
      // If another voter selected this store, this voter stays and the other one selects again.
      long to =
          targets.containsKey(from) ? from : selectStore(region, group, from, selected, targets);
      targets.put(from, to);
      selected.add(from);
      selected.add(to);
      if (to != from || RegionQuorum.isLive(region, voter, informer::store)) {
        candidates.add(to);
      }
    }
    long leaderStore =
        candidates.stream()
            .min(
                Comparator.comparingInt((Long store) ->
                        region.region().peerOn(store) == null || informer.mayLead(region, store)
                            ? 0
                            : 1)
                    .thenComparingInt(store -> group.leaders().count(store))
                    .thenComparingInt(store -> store == leader.store() ? 0 : 1)
                    .thenComparing(Comparator.naturalOrder()))
            .orElse(leader.store());
    return new ScatterPlan(targets, leaderStore);
  }

  private long selectStore(
      RegionInfo region,
      ScatterGroupCache.Group group,
      long from,
      Set<Long> selected,
      Map<Long, Long> assignments) {
    while (true) {
      long to = selectLeastUsedStore(region, group, from, selected);
      selected.add(to);
      if (to == from || region.region().peerOn(to) == null) {
        return to;
      }
      assignments.put(to, to);
    }
  }

  /// The target store for the voter on `from`.
  private long selectLeastUsedStore(
      RegionInfo region, ScatterGroupCache.Group group, long from, Set<Long> selected) {
    var peers = group.peers();
    var stores = informer.stores().stream().filter(store -> !store.isLeaving()).toList();
    int max = stores.stream().mapToInt(store -> peers.count(store.id())).max().orElse(0);
    int min = stores.stream().mapToInt(store -> peers.count(store.id())).min().orElse(0);
    var best =
        stores.stream()
            .filter(StoreInfo::acceptsReplicas)
            .filter(store -> !selected.contains(store.id()))
            .filter(store -> store.id() == from || informer.mayMove(region, from, store.id()))
            .filter(store -> max == min || peers.count(store.id()) < max)
            .min(
                Comparator.comparingInt((StoreInfo store) -> peers.count(store.id()))
                    .thenComparingInt(store -> informer.peerCount(store.id()))
                    .thenComparingLong(StoreInfo::id));
    return best.isEmpty() || peers.count(from) <= peers.count(best.get().id())
        ? from
        : best.get().id();
  }

  /// Adds all learners first, then alternates promotion and removal so that there is at most one
  /// extra voter. The leader is transferred before the old leader is removed.
  private List<OperatorStep> buildSteps(ScatterPlan plan, RegionInfo region, Peer leader) {
    var steps = new ArrayList<OperatorStep>();
    var moves = new ArrayList<Move>();
    boolean leaderPlaced = plan.leader() == leader.store();
    if (!leaderPlaced && region.region().peerOn(plan.leader()) != null) {
      steps.add(new OperatorStep.TransferLeader(plan.leader()));
      leaderPlaced = true;
    }
    for (Peer voter : region.voters()) {
      long to = plan.targets().getOrDefault(voter.store(), voter.store());
      if (to != voter.store()) {
        var move = new Move(voter, ids.next(), to);
        moves.add(to == plan.leader() ? 0 : moves.size(), move);
        steps.add(new OperatorStep.AddLearner(move.newPeer, to));
      }
    }
    for (Move move : moves) {
      steps.add(new OperatorStep.PromoteLearner(move.newPeer, move.to));
      if (!leaderPlaced) {
        steps.add(new OperatorStep.TransferLeader(plan.leader()));
        leaderPlaced = true;
      }
      steps.add(new OperatorStep.RemovePeer(move.oldPeer.id(), move.oldPeer.store()));
    }
    return steps;
  }

  private record Move(Peer oldPeer, long newPeer, long to) {}
}
