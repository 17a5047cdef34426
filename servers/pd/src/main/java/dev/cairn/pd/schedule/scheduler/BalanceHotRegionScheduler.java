package dev.cairn.pd.schedule.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.schedule.hot.FlowRates;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.scheduler.RecentMoves.Goal;
import dev.cairn.pd.schedule.scheduler.RecentMoves.Move;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Balances hot Regions (see [dev.cairn.pd.schedule.hot.HotRegionCache]), cycling through write
/// peers, write leaders and read leaders.
///
/// A Region moves from a store above the average load to one below it, provided the source still
/// has at least the target's byte rate afterwards and the key rate gets no worse. The Region
/// therefore does not move back under the same load, and [RecentMoves] covers a changing one. One
/// Region moves at a time, so that its effect is seen before the next is chosen. (Upstream ranks
/// moves by more dimensions and also swaps Regions.)
final class BalanceHotRegionScheduler implements SchedulingStrategy {
  private static final int CANDIDATES_MAX = 1000;

  private final OnlineConfig<BalanceHotRegionConfig> settings;
  private int loadIndex;

  BalanceHotRegionScheduler(OnlineConfig<BalanceHotRegionConfig> settings) {
    this.settings = settings;
  }

  /// The kind of load to balance.
  private enum LoadKind {
    WRITE_PEER("move-hot-write-peer"),
    WRITE_LEADER("transfer-hot-write-leader"),
    READ_LEADER("transfer-hot-read-leader");

    private final String description;

    LoadKind(String description) {
      this.description = description;
    }

    double bytes(FlowRates rates) {
      return this == READ_LEADER ? rates.readBytes() : rates.writtenBytes();
    }

    double keys(FlowRates rates) {
      return this == READ_LEADER ? rates.readKeys() : rates.writtenKeys();
    }

    /// The byte rate of the other kind, which moves along with the leader.
    double otherBytes(FlowRates rates) {
      return switch (this) {
        case WRITE_PEER -> 0;
        case WRITE_LEADER -> rates.readBytes();
        case READ_LEADER -> rates.writtenBytes();
      };
    }

    boolean isCarriedBy(RegionInfo region, Peer peer) {
      return this == WRITE_PEER || region.isLeader(peer);
    }

    boolean isHot(FlowRates rates) {
      return this == READ_LEADER ? rates.isReadHot() : rates.isWriteHot();
    }
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    var rates = view.hotRates();
    if (rates.isEmpty() || rates.keySet().stream().anyMatch(view::hasOperator)) {
      return null;
    }
    for (int i = 0; i < LoadKind.values().length; i++) {
      loadIndex = (loadIndex + 1) % LoadKind.values().length;
      var operator =
          new BalanceSolver(view, LoadKind.values()[loadIndex], settings.get(), rates).solve();
      if (operator != null) {
        return operator;
      }
    }
    return null;
  }

  /// One search for a move that balances one kind of load.
  private static final class BalanceSolver {
    private final SchedulerClusterView view;
    private final LoadKind load;
    private final BalanceHotRegionConfig settings;
    private final Map<Long, Double> bytes = new HashMap<>();
    private final Map<Long, Double> keys = new HashMap<>();
    private final Map<Long, Double> others = new HashMap<>();
    private final List<Candidate> candidates = new ArrayList<>();

    private record Candidate(RegionInfo region, double bytes, double keys, double other) {}

    BalanceSolver(
        SchedulerClusterView view,
        LoadKind load,
        BalanceHotRegionConfig settings,
        Map<Long, FlowRates> rates) {
      this.view = view;
      this.load = load;
      this.settings = settings;
      for (StoreInfo store : view.stores()) {
        if (store.condition() == StoreInfo.Condition.UP) {
          bytes.put(store.id(), 0.0);
          keys.put(store.id(), 0.0);
        }
      }
      rates.forEach((id, rate) -> {
        var region = view.region(id);
        if (region != null) {
          var leader = region.leader();
          if (leader != null) {
            others.merge(leader.store(), load.otherBytes(rate), Double::sum);
          }
          if (load.isHot(rate)) {
            add(region, rate);
          }
        }
      });
      candidates.sort(
          Comparator.comparingDouble((Candidate candidate) -> -candidate.bytes)
              .thenComparingLong(candidate -> candidate.region.id()));
    }

    private void add(RegionInfo region, FlowRates rate) {
      double byteRate = load.bytes(rate);
      double keyRate = load.keys(rate);
      candidates.add(new Candidate(region, byteRate, keyRate, load.otherBytes(rate)));
      for (Peer peer : region.region().peers()) {
        if (load.isCarriedBy(region, peer)) {
          bytes.computeIfPresent(peer.store(), (_, sum) -> sum + byteRate);
          keys.computeIfPresent(peer.store(), (_, sum) -> sum + keyRate);
        }
      }
    }

    @Nullable Operator solve() {
      double averageLoad =
          bytes.values().stream().mapToDouble(Double::doubleValue).average().orElse(0);
      var storesByLoad =
          bytes.keySet().stream()
              .sorted(
                  Comparator.comparingDouble((Long store) -> loadOf(bytes, store))
                      .thenComparing(Comparator.naturalOrder()))
              .toList();
      for (long source : storesByLoad.reversed()) {
        if (loadOf(bytes, source) <= averageLoad * settings.srcToleranceRatio()) {
          return null;
        }
        for (var candidate : candidates.subList(0, Math.min(CANDIDATES_MAX, candidates.size()))) {
          var peer = candidate.region.region().peerOn(source);
          if (peer == null
              || !load.isCarriedBy(candidate.region, peer)
              || !view.isSchedulable(candidate.region)) {
            continue;
          }
          for (long target : storesByLoad) {
            if (loadOf(bytes, target) * settings.dstToleranceRatio() >= averageLoad) {
              break;
            }
            if (improvesBalance(candidate, source, target)
                && canMove(candidate.region, source, target)) {
              return createOperator(candidate.region, peer, target);
            }
          }
        }
      }
      return null;
    }

    private static double loadOf(Map<Long, Double> sums, long store) {
      return sums.getOrDefault(store, 0.0);
    }

    private boolean improvesBalance(Candidate candidate, long source, long target) {
      boolean byBytes =
          candidate.bytes > settings.minHotByteRate()
              && loadOf(bytes, source) - candidate.bytes >= loadOf(bytes, target) + candidate.bytes;
      double before = Math.max(loadOf(keys, source), loadOf(keys, target));
      // Reads and writes move with the same leader, so balancing one must not unbalance the other.
      boolean unbalancesOther =
          candidate.other > 0 && loadOf(others, source) - candidate.other < loadOf(others, target);
      return byBytes && !unbalancesOther && loadOf(keys, target) + candidate.keys <= before;
    }

    private boolean canMove(RegionInfo region, long source, long target) {
      var targetPeer = region.region().peerOn(target);
      var from = view.store(source);
      var store = view.store(target);
      return load == LoadKind.WRITE_PEER
          ? targetPeer == null
              && store != null
              && view.acceptsReplicas(store)
              && !view.isEvicted(store)
              && !view.recentMoves().undoesReplicaMove(region.id(), target, Goal.LOAD)
              && view.mayMove(region, source, target)
          : targetPeer != null
              && from != null
              && store != null
              && !view.mustWaitForLeaders(store)
              && view.allowsLeaderTransferOut(from)
              && !view.recentMoves().undoesTransfer(region.id(), source, target, Goal.LOAD)
              && OperatorFactory.canLead(view, region, targetPeer);
    }

    private Operator createOperator(RegionInfo region, Peer from, long target) {
      var move =
          load == LoadKind.WRITE_PEER
              ? Move.ofReplica(region.id(), from.store())
              : Move.ofLeader(region.id(), from.store(), target);
      view.recentMoves().record(move, Goal.LOAD);
      return load == LoadKind.WRITE_PEER
          ? OperatorFactory.movePeer(
              view, region, from, target, Operator.Kind.HOT_REGION, load.description)
          : OperatorFactory.transferLeader(
              region, target, Operator.Kind.HOT_REGION, load.description);
    }
  }
}
