package dev.cairn.sim.node;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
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
final class PdInvariantMonitor {
  /// Allows for PD being paused or leaderless.
  private static final Duration SLACK = Duration.ofSeconds(40);

  private static final Duration SHORT_TIMEOUT = Duration.ofMinutes(1);

  private final SimulatedCluster cluster;
  private final Map<Long, RunningOperator> running = new TreeMap<>();
  private final Set<Long> initializedPeers = new HashSet<>();

  /// @param term the term of the PD leader that created the operator
  /// @param since when the operator was first seen
  private record RunningOperator(int term, Operator operator, long since) {}

  PdInvariantMonitor(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Checks a command as PD sends it. Callable from any fiber.
  void onCommand(ScheduleCommand order) {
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
      case ScheduleCommand.Action.AddVoter(var peer) -> checkPromotion(order, peer);
      case ScheduleCommand.Action.ChangePeerV2(var voter, _) -> checkPromotion(order, voter);
      case ScheduleCommand.Action.RemovePeer(var peer) -> {
        if (voters.removeIf(voter -> voter.id() == peer.id())) {
          checkRemoval(order, voters);
        }
      }
      case ScheduleCommand.Action.AddLearner _,
          ScheduleCommand.Action.TransferLeader _,
          ScheduleCommand.Action.Merge _,
          ScheduleCommand.Action.Split _ -> {}
    }
  }

  private void checkPromotion(ScheduleCommand order, Peer peer) {
    if (!cluster.isLost(peer.store()) && !hasData(order.regionId(), peer) && !isObsolete(order)) {
      cluster.reportViolation(
          "PD promotes only peers that have data", "%s, but the peer has no data".formatted(order));
    }
  }

  private void checkRemoval(ScheduleCommand order, List<Peer> remaining) {
    long withData = remaining.stream().filter(peer -> hasData(order.regionId(), peer)).count();
    if (!RegionQuorum.isMajority((int) withData, remaining.size()) && !isObsolete(order)) {
      cluster.reportViolation(
          "PD preserves every Region's quorum",
          "%s leaves voters %s, of which %d have data".formatted(order, remaining, withData));
    }
  }

  /// Whether a store has applied a later conf change, so that the command can never take effect. A
  /// deposed PD leader may send it to a deposed Region leader, while neither knows of that change.
  private boolean isObsolete(ScheduleCommand order) {
    return cluster.stores().stream()
        .flatMap(node -> LocalStateStorage.peer(node.memory(), order.regionId()).stream())
        .anyMatch(state -> state.region().epoch().confVer() > order.epoch().confVer());
  }

  private boolean hasData(long region, Peer peer) {
    var node = cluster.nodeOf(peer.store());
    return node != null
        && !cluster.isLost(peer.store())
        && (initializedPeers.contains(peer.id())
            || LocalStateStorage.peer(node.memory(), region)
                .filter(state -> hasData(state) && state.peerId() == peer.id())
                .isPresent());
  }

  private static boolean hasData(LocalPeerState state) {
    return state.phase() != LocalPeerState.Phase.TOMBSTONE;
  }

  /// Records the initialized peers of a store whose process ended. They still count as having data,
  /// because the Raft log holds whatever the engine loses.
  void onStoreExit(StoreNode node) {
    LocalStateStorage.allPeers(node.memory()).stream()
        .filter(PdInvariantMonitor::hasData)
        .forEach(state -> initializedPeers.add(state.peerId()));
  }

  /// Checks that no operator has outlived its timeout.
  void checkOperators() {
    var services = cluster.pd().leaderServices();
    if (services == null) {
      return;
    }
    for (var info : services.driver().scan(KeyRange.ALL, 0)) {
      var status = services.driver().operator(info.id());
      if (status == null || status.state() != OperatorStatus.State.RUNNING) {
        running.remove(info.id());
        continue;
      }
      var known = running.get(info.id());
      if (known == null
          || known.term() != services.term()
          || !known.operator().equals(status.operator())) {
        track(
            info.id(),
            new RunningOperator(services.term(), status.operator(), cluster.world().now()));
      } else if (cluster.world().now() - known.since() > timeLimit(known, info).toNanos()) {
        cluster.reportViolation(
            "every operator ends", "PD is still running %s".formatted(status.operator()));
      }
    }
  }

  /// The running operators with a timeout of at most one minute.
  Set<Operator> shortOperators() {
    return running.values().stream()
        .map(RunningOperator::operator)
        .filter(operator -> operator.timeout().compareTo(SHORT_TIMEOUT) <= 0)
        .collect(Collectors.toSet());
  }

  private void track(long region, RunningOperator tracked) {
    running.put(region, tracked);
    cluster
        .trace()
        .event("pd", Kind.ORDER, region, tracked.term(), tracked.operator().description());
  }

  /// An operator that waits for a lost store must end once PD has marked the store down.
  private Duration timeLimit(RunningOperator tracked, RegionInfo region) {
    boolean stuck =
        tracked.operator().steps().stream()
            .anyMatch(step -> !step.isDone(region) && targetsLostStore(step));
    return (stuck ? cluster.topology().storeDownTime() : tracked.operator().timeout()).plus(SLACK);
  }

  private boolean targetsLostStore(OperatorStep step) {
    return switch (step) {
      case OperatorStep.AddLearner add -> isLongLost(add.store());
      case OperatorStep.PromoteLearner promote -> isLongLost(promote.store());
      case OperatorStep.ChangePeerV2 swap -> isLongLost(swap.voter().store());
      case OperatorStep.TransferLeader transfer -> isLongLost(transfer.store());
      case OperatorStep.RemovePeer _,
          OperatorStep.Merge _,
          OperatorStep.AwaitMerge _,
          OperatorStep.Split _ ->
          false;
    };
  }

  private boolean isLongLost(long store) {
    return cluster.lostForNanos(store) > cluster.topology().storeDownTime().plus(SLACK).toNanos();
  }
}
