package dev.cairn.sim.node;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.OperatorStatus;
import dev.cairn.pd.operator.OperatorStep;
import dev.cairn.pd.operator.ScheduleCommand;
import dev.cairn.sim.trace.TraceEvent.Kind;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks PD's scheduling invariants: no command costs a Region its quorum, and every operator
/// ends.
final class PdWatch {
  /// Allows for PD being paused or leaderless.
  private static final Duration SLACK = Duration.ofSeconds(40);

  private static final Duration BRIEF = Duration.ofMinutes(1);

  private final SimulatedCluster cluster;
  private final Map<Long, Pursued> pursued = new TreeMap<>();
  private final Set<Long> complete = new HashSet<>();

  /// @param life the term of the PD leader that created the operator
  /// @param since when the operator was first seen
  private record Pursued(int life, Operator operator, long since) {}

  PdWatch(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Checks a command as PD sends it. Callable from any fiber.
  void ordered(ScheduleCommand order) {
    var leader = cluster.nodeOf(order.leader().store());
    var state =
        leader == null
            ? null
            : LocalStateStorage.peer(leader.memory(), order.regionId()).orElse(null);
    if (state == null || !state.region().epoch().equals(order.epoch()) || state.merge() != null) {
      // The leader will reject it. During a merge, each store destroys its source peer as soon as
      // it applies the merge.
      return;
    }
    var voters =
        new ArrayList<>(state.region().peers().stream().filter(peer -> !peer.isLearner()).toList());
    switch (order.action()) {
      case ScheduleCommand.Action.AddVoter(var peer) -> judgeVoter(order, peer);
      case ScheduleCommand.Action.ChangePeerV2(var voter, _) -> judgeVoter(order, voter);
      case ScheduleCommand.Action.RemovePeer(var peer) -> {
        if (voters.removeIf(voter -> voter.id() == peer.id())) {
          judgeRemoval(order, voters);
        }
      }
      case ScheduleCommand.Action.AddLearner _,
          ScheduleCommand.Action.TransferLeader _,
          ScheduleCommand.Action.Merge _,
          ScheduleCommand.Action.Split _ -> {}
    }
  }

  private void judgeVoter(ScheduleCommand order, Peer peer) {
    if (!cluster.isLost(peer.store()) && !isComplete(order.regionId(), peer)) {
      cluster.violated(
          "PD promotes only peers that have data", "%s, but the peer has no data".formatted(order));
    }
  }

  private void judgeRemoval(ScheduleCommand order, List<Peer> left) {
    long having = left.stream().filter(peer -> isComplete(order.regionId(), peer)).count();
    if (!RegionQuorum.isMajority((int) having, left.size())) {
      cluster.violated(
          "PD preserves every Region's quorum",
          "%s leaves voters %s, of which %d have data".formatted(order, left, having));
    }
  }

  private boolean isComplete(long region, Peer peer) {
    var node = cluster.nodeOf(peer.store());
    return node != null
        && !cluster.isLost(peer.store())
        && (complete.contains(peer.id())
            || LocalStateStorage.peer(node.memory(), region)
                .filter(state -> isComplete(state) && state.peerId() == peer.id())
                .isPresent());
  }

  private static boolean isComplete(LocalPeerState state) {
    return state.phase() != LocalPeerState.Phase.TOMBSTONE;
  }

  /// Records the initialized peers of a store whose process ended. They still count as having data,
  /// because the Raft log holds whatever the engine loses.
  void ended(StoreNode node) {
    LocalStateStorage.allPeers(node.memory()).stream()
        .filter(PdWatch::isComplete)
        .forEach(state -> complete.add(state.peerId()));
  }

  /// Checks that no operator has outlived its timeout.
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
        cluster.violated(
            "every operator ends", "PD is still running %s".formatted(status.operator()));
      }
    }
  }

  /// The running operators with a timeout of at most one minute.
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

  /// An operator that waits for a lost store must end once PD has marked the store down.
  private Duration patience(Pursued one, RegionInfo region) {
    boolean vain =
        one.operator().steps().stream().anyMatch(step -> !step.isDone(region) && isVain(step));
    return (vain ? cluster.shape().storeDown() : one.operator().timeout()).plus(SLACK);
  }

  private boolean isVain(OperatorStep step) {
    return switch (step) {
      case OperatorStep.AddLearner add -> isLongGone(add.store());
      case OperatorStep.PromoteLearner promote -> isLongGone(promote.store());
      case OperatorStep.ChangePeerV2 swap -> isLongGone(swap.voter().store());
      case OperatorStep.TransferLeader transfer -> isLongGone(transfer.store());
      case OperatorStep.RemovePeer _,
          OperatorStep.Merge _,
          OperatorStep.AwaitMerge _,
          OperatorStep.Split _ ->
          false;
    };
  }

  private boolean isLongGone(long store) {
    return cluster.lostForNanos(store) > cluster.shape().storeDown().plus(SLACK).toNanos();
  }
}
