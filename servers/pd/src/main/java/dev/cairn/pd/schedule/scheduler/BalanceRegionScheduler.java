package dev.cairn.pd.schedule.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.scheduler.RecentMoves.Goal;
import dev.cairn.pd.schedule.scheduler.RecentMoves.Move;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Balances replicas by [RegionScorer]: moves one from the store with the highest score to the
/// eligible store with the lowest, followers first.
final class BalanceRegionScheduler implements SchedulingStrategy {
  /// With at least this many Regions, nearly empty ones are not moved.
  private static final int MANY_REGIONS = 100;

  private static final long EMPTY_REGION_BYTES = 1 << 20;

  private final String description;
  private final RoundRobinRegionPicker followerPicker = new RoundRobinRegionPicker();
  private final RoundRobinRegionPicker leaderPicker = new RoundRobinRegionPicker();

  /// @param description the description of its operators
  BalanceRegionScheduler(String description) {
    this.description = description;
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    var scorer = new RegionScorer(view);
    var storesByScore =
        view.stores().stream()
            .filter(store -> !store.isLeaving() && store.heartbeatSeen())
            .sorted(Comparator.comparingDouble(scorer::score).thenComparingLong(StoreInfo::id))
            .toList();
    var targets = storesByScore.stream().filter(view::acceptsReplicas).toList();
    for (StoreInfo source : storesByScore.reversed()) {
      if (targets.stream().noneMatch(target -> scorer.shouldBalance(source, target, 0))) {
        continue;
      }
      var solver = new MoveSolver(view, scorer, source, targets);
      var region =
          followerPicker.next(
              source.id(), view.followerRegionIds(source.id()), view, solver::canMove);
      if (region == null) {
        region =
            leaderPicker.next(
                source.id(), view.leaderRegionIds(source.id()), view, solver::canMove);
      }
      if (region != null) {
        return solver.move(region, description);
      }
    }
    return null;
  }

  /// The search for a replica to move off one store.
  private record MoveSolver(
      SchedulerClusterView view, RegionScorer scorer, StoreInfo source, List<StoreInfo> targets) {
    boolean canMove(RegionInfo region) {
      return view.isSchedulable(region)
          && !view.hotRates().containsKey(region.id())
          && (view.regionCount() < MANY_REGIONS
              || region.traffic().approximateSize() > EMPTY_REGION_BYTES)
          && selectTarget(region) != null;
    }

    @Nullable Operator move(RegionInfo region, String description) {
      var target = selectTarget(region);
      Peer from = region.region().peerOn(source.id());
      if (target == null || from == null) {
        return null;
      }
      view.recentMoves().record(Move.ofReplica(region.id(), source.id()), Goal.AMOUNT);
      return OperatorFactory.movePeer(
          view, region, from, target.id(), Operator.Kind.REGION, description);
    }

    private @Nullable StoreInfo selectTarget(RegionInfo region) {
      for (StoreInfo target : targets) {
        if (region.region().peerOn(target.id()) == null
            && scorer.shouldBalance(source, target, region.balanceSize())
            && !view.recentMoves().undoesReplicaMove(region.id(), target.id(), Goal.AMOUNT)
            && view.mayMove(region, source.id(), target.id())) {
          return target;
        }
      }
      return null;
    }
  }
}
