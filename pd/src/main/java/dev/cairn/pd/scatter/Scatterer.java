package dev.cairn.pd.scatter;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.checker.StoreBoard;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.OperatorStatus;
import dev.cairn.pd.operator.Step;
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
public final class Scatterer {
  /// The operator description that clients match when they wait for a scatter to finish.
  public static final String DESCRIPTION = "scatter-region";

  private final StoreBoard board;
  private final IntSupplier wantedReplicas;
  private final IdAllocator ids;
  private final Groups groups;

  /// Creates a scatterer that allocates the ids of new peers from `ids`.
  public Scatterer(StoreBoard board, IntSupplier wantedReplicas, IdAllocator ids, Clock clock) {
    this.board = board;
    this.wantedReplicas = wantedReplicas;
    this.ids = ids;
    this.groups = new Groups(clock);
  }

  /// Plans the scatter of `region` within a group, and counts it as placed from now on.
  ///
  /// @param status the status of the Region's running or most recent operator, or null
  public Scattering scatter(RegionInfo region, String groupName, @Nullable OperatorStatus status) {
    var group = groups.of(groupName);
    if (status != null
        && status.state() == OperatorStatus.State.RUNNING
        && !status.operator().kind().isBalancing()) {
      var operator = status.operator();
      return operator.equals(group.operators().get(region.id()))
              && operator.origin().version() == region.region().epoch().version()
          ? new Scattering.Done()
          : new Scattering.Refused(
              "region %d is busy with '%s'".formatted(region.id(), operator.description()));
    }
    var leader = region.leader();
    var obstacle = leader == null ? "has no leader" : obstacle(region);
    if (leader == null || obstacle != null) {
      return new Scattering.Refused("region " + region.id() + " " + obstacle);
    }
    var spread = spread(region, leader, group);
    spread.stores().forEach(group.peers()::add);
    group.leaders().add(spread.leader());
    var steps = steps(spread, region, leader);
    if (steps.isEmpty()) {
      return new Scattering.Done();
    }
    var operator = Operator.of(region, Operator.Kind.SCATTER, DESCRIPTION, steps);
    group.operators().put(region.id(), operator);
    return new Scattering.Needed(operator);
  }

  private @Nullable String obstacle(RegionInfo region) {
    if (region.inJointState()) {
      return "has a conf change in progress";
    }
    long staying = board.stores().stream().filter(store -> !store.isLeaving()).count();
    boolean complete =
        region.learners().isEmpty()
            && region.voters().size() == Math.min(wantedReplicas.getAsInt(), staying)
            && region.voters().stream().allMatch(this::stays);
    if (!complete) {
      return "is not fully replicated";
    }
    // Peers are briefly pending after a split, and a pending peer cannot become leader.
    return region.voters().stream().anyMatch(voter -> isBehind(region, voter))
        ? "has a replica that is not up to date yet"
        : null;
  }

  private boolean isBehind(RegionInfo region, Peer peer) {
    var store = board.store(peer.store());
    return store != null && store.isLive() && region.isPending(peer) && !region.isDown(peer);
  }

  private boolean stays(Peer peer) {
    var store = board.store(peer.store());
    return store != null && !store.isLeaving();
  }

  private Spread spread(RegionInfo region, Peer leader, Groups.Group group) {
    var targets = new TreeMap<Long, Long>();
    var taken = new HashSet<Long>();
    var candidates = new ArrayList<Long>();
    for (Peer voter : region.voters()) {
      long from = voter.store();
      // If another voter selected this store, this voter stays and the other one selects again.
      long to = targets.containsKey(from) ? from : draw(region, group, from, taken, targets);
      targets.put(from, to);
      taken.add(from);
      taken.add(to);
      if (to != from || Quorum.isLive(region, voter, board::store)) {
        candidates.add(to);
      }
    }
    long next =
        candidates.stream()
            .min(
                Comparator.comparingInt((Long store) ->
                        region.region().peerOn(store) == null || board.mayLead(region, store)
                            ? 0
                            : 1)
                    .thenComparingInt(store -> group.leaders().of(store))
                    .thenComparingInt(store -> store == leader.store() ? 0 : 1)
                    .thenComparing(Comparator.naturalOrder()))
            .orElse(leader.store());
    return new Spread(targets, next);
  }

  private long draw(
      RegionInfo region, Groups.Group group, long from, Set<Long> taken, Map<Long, Long> held) {
    while (true) {
      long to = fewest(region, group, from, taken);
      taken.add(to);
      if (to == from || region.region().peerOn(to) == null) {
        return to;
      }
      held.put(to, to);
    }
  }

  /// The target store for the voter on `from`.
  private long fewest(RegionInfo region, Groups.Group group, long from, Set<Long> taken) {
    var peers = group.peers();
    var stores = board.stores().stream().filter(store -> !store.isLeaving()).toList();
    int max = stores.stream().mapToInt(store -> peers.of(store.id())).max().orElse(0);
    int min = stores.stream().mapToInt(store -> peers.of(store.id())).min().orElse(0);
    var best =
        stores.stream()
            .filter(Store::takesReplicas)
            .filter(store -> !taken.contains(store.id()))
            .filter(store -> store.id() == from || board.mayMove(region, from, store.id()))
            .filter(store -> max == min || peers.of(store.id()) < max)
            .min(
                Comparator.comparingInt((Store store) -> peers.of(store.id()))
                    .thenComparingInt(store -> board.peers(store.id()))
                    .thenComparingLong(Store::id));
    return best.isEmpty() || peers.of(from) <= peers.of(best.get().id()) ? from : best.get().id();
  }

  /// Adds all learners first, then alternates promotion and removal so that there is at most one
  /// extra voter. The leader is transferred before the old leader is removed.
  private List<Step> steps(Spread spread, RegionInfo region, Peer leader) {
    var steps = new ArrayList<Step>();
    var moves = new ArrayList<Move>();
    boolean leads = spread.leader() == leader.store();
    if (!leads && region.region().peerOn(spread.leader()) != null) {
      steps.add(new Step.TransferLeader(spread.leader()));
      leads = true;
    }
    for (Peer voter : region.voters()) {
      long to = spread.targets().getOrDefault(voter.store(), voter.store());
      if (to != voter.store()) {
        var move = new Move(voter, ids.next(), to);
        moves.add(to == spread.leader() ? 0 : moves.size(), move);
        steps.add(new Step.AddLearner(move.newPeer, to));
      }
    }
    for (Move move : moves) {
      steps.add(new Step.Promote(move.newPeer, move.to));
      if (!leads) {
        steps.add(new Step.TransferLeader(spread.leader()));
        leads = true;
      }
      steps.add(new Step.RemovePeer(move.gone.id(), move.gone.store()));
    }
    return steps;
  }

  private record Move(Peer gone, long newPeer, long to) {}
}
