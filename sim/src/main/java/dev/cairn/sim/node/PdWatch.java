package dev.cairn.sim.node;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.OperatorStatus;
import dev.cairn.pd.operator.Order;
import dev.cairn.pd.operator.Step;
import dev.cairn.sim.trace.TraceEvent.Kind;
import dev.cairn.store.region.LocalStates;
import dev.cairn.store.region.PeerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What an onlooker judges of PD's decisions: that no order takes a Region's quorum away, and that
/// no operator is pursued for ever.
final class PdWatch {
  /// PD may stand still for a while, or not be led.
  private static final Duration SLACK = Duration.ofSeconds(40);

  private static final Duration BRIEF = Duration.ofMinutes(1);

  private final SimulatedCluster cluster;
  private final Map<Long, Pursued> pursued = new TreeMap<>();
  private final Set<Long> complete = new HashSet<>();

  /// @param life of the PD that began it
  /// @param since when it was seen first
  private record Pursued(int life, Operator operator, long since) {}

  PdWatch(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// PD sends an order. Any fiber.
  void ordered(Order order) {
    var leader = cluster.nodeOf(order.leader().store());
    var state =
        leader == null ? null : LocalStates.peer(leader.memory(), order.regionId()).orElse(null);
    if (state == null || !state.region().epoch().equals(order.epoch()) || state.merge() != null) {
      // The leader will refuse it. In a merge replicas go as soon as the target has taken them
      // over,
      // on each store in its own time.
      return;
    }
    var voters =
        new ArrayList<>(state.region().peers().stream().filter(peer -> !peer.isLearner()).toList());
    switch (order.command()) {
      case Order.Command.AddVoter(var peer) -> judgeVoter(order, peer);
      case Order.Command.Swap(var voter, _) -> judgeVoter(order, voter);
      case Order.Command.Remove(var peer) -> {
        if (voters.removeIf(voter -> voter.id() == peer.id())) {
          judgeRemoval(order, voters);
        }
      }
      case Order.Command.AddLearner _,
          Order.Command.Transfer _,
          Order.Command.Merge _,
          Order.Command.Split _ -> {}
    }
  }

  private void judgeVoter(Order order, Peer peer) {
    if (!cluster.isLost(peer.store()) && !isComplete(order.regionId(), peer)) {
      cluster.violated(
          "PD lets only those vote who have the data",
          "%s, and the replica is empty".formatted(order));
    }
  }

  private void judgeRemoval(Order order, List<Peer> left) {
    long having = left.stream().filter(peer -> isComplete(order.regionId(), peer)).count();
    if (!Quorum.isMajority((int) having, left.size())) {
      cluster.violated(
          "PD leaves every Region its quorum",
          "%s, which leaves %s, of which %d have the data".formatted(order, left, having));
    }
  }

  private boolean isComplete(long region, Peer peer) {
    var node = cluster.nodeOf(peer.store());
    return node != null
        && !cluster.isLost(peer.store())
        && (complete.contains(peer.id())
            || LocalStates.peer(node.memory(), region)
                .filter(state -> isComplete(state) && state.peerId() == peer.id())
                .isPresent());
  }

  private static boolean isComplete(PeerState state) {
    return state.phase() != PeerState.Phase.TOMBSTONE;
  }

  /// A store's process has ended. What its engine forgets by that is in its log, so that a replica
  /// that had its data still counts.
  void ended(StoreNode node) {
    LocalStates.all(node.memory()).stream()
        .filter(PdWatch::isComplete)
        .forEach(state -> complete.add(state.peerId()));
  }

  /// Looks at every operator.
  void inspect() {
    var room = cluster.pd().room();
    if (room == null) {
      return;
    }
    for (var info : room.driver().scan(KeyRange.ALL, 0)) {
      var status = room.driver().operator(info.id());
      if (status == null || status.state() != OperatorStatus.State.RUNNING) {
        pursued.remove(info.id());
        continue;
      }
      var known = pursued.get(info.id());
      if (known == null
          || known.life() != room.life()
          || !known.operator().equals(status.operator())) {
        begun(info.id(), new Pursued(room.life(), status.operator(), cluster.world().now()));
      } else if (cluster.world().now() - known.since() > patience(known, info).toNanos()) {
        cluster.violated("every operator ends", "PD still pursues %s".formatted(status.operator()));
      }
    }
  }

  /// What PD pursues now and must give up soon if nothing comes of it.
  Set<Operator> brief() {
    return pursued.values().stream()
        .map(Pursued::operator)
        .filter(operator -> operator.timeout().compareTo(BRIEF) <= 0)
        .collect(Collectors.toSet());
  }

  private void begun(long region, Pursued one) {
    pursued.put(region, one);
    cluster.trace().event("pd", Kind.ORDER, region, one.life(), one.operator().description());
  }

  /// Nobody waits longer for a store that is gone than it takes to notice that.
  private Duration patience(Pursued one, RegionInfo region) {
    boolean vain =
        one.operator().steps().stream().anyMatch(step -> !step.isDone(region) && isVain(step));
    return (vain ? cluster.shape().storeDown() : one.operator().timeout()).plus(SLACK);
  }

  private boolean isVain(Step step) {
    return switch (step) {
      case Step.AddLearner add -> isLongGone(add.store());
      case Step.Promote promote -> isLongGone(promote.store());
      case Step.Swap swap -> isLongGone(swap.voter().store());
      case Step.TransferLeader transfer -> isLongGone(transfer.store());
      case Step.RemovePeer _, Step.Merge _, Step.TakeOver _, Step.Split _ -> false;
    };
  }

  private boolean isLongGone(long store) {
    return cluster.lostForNanos(store) > cluster.shape().storeDown().plus(SLACK).toNanos();
  }
}
