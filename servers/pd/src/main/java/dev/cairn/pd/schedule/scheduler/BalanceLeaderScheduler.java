package dev.cairn.pd.schedule.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.scheduler.RecentMoves.Goal;
import dev.cairn.pd.schedule.scheduler.RecentMoves.Move;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Balances leaders by [LeaderScorer]: first out of the stores with the highest scores, then into
/// those with the lowest.
final class BalanceLeaderScheduler implements SchedulingStrategy {

  private final String description;
  private final RoundRobinRegionPicker outPicker = new RoundRobinRegionPicker();
  private final RoundRobinRegionPicker inPicker = new RoundRobinRegionPicker();

  /// @param description the description of its operators
  BalanceLeaderScheduler(String description) {
    this.description = description;
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    var scorer = new LeaderScorer(view);
    var storesByScore =
        view.stores().stream()
            .filter(store -> !store.isLeaving() && store.heartbeatSeen())
            .sorted(Comparator.comparingDouble(scorer::score).thenComparingLong(StoreInfo::id))
            .toList();
    if (storesByScore.isEmpty()) {
      return null;
    }
    for (StoreInfo source : storesByScore.reversed()) {
      if (!scorer.shouldBalance(source, storesByScore.getFirst(), 0)) {
        break;
      }
      var operator =
          view.allowsLeaderTransferOut(source) ? transferLeaderOut(source, view, scorer) : null;
      if (operator != null) {
        return operator;
      }
    }
    for (StoreInfo target : storesByScore) {
      if (!scorer.shouldBalance(storesByScore.getLast(), target, 0)) {
        break;
      }
      var operator =
          view.allowsLeaderTransferIn(target) && !view.mustWaitForLeaders(target)
              ? transferLeaderIn(target, view, scorer)
              : null;
      if (operator != null) {
        return operator;
      }
    }
    return null;
  }

  private @Nullable Operator transferLeaderOut(
      StoreInfo source, SchedulerClusterView view, LeaderScorer scorer) {
    var region =
        outPicker.next(
            source.id(),
            view.leaderRegionIds(source.id()),
            view,
            candidate ->
                isSchedulableAndCold(candidate, view)
                    && pickTransferTarget(candidate, source, view, scorer) != null);
    var targetPeer = region == null ? null : pickTransferTarget(region, source, view, scorer);
    return region == null || targetPeer == null ? null : transfer(region, targetPeer.store(), view);
  }

  private Operator transfer(RegionInfo region, long to, SchedulerClusterView view) {
    long from = Objects.requireNonNull(region.leader()).store();
    view.recentMoves().record(Move.ofLeader(region.id(), from, to), Goal.AMOUNT);
    return OperatorFactory.transferLeader(region, to, Operator.Kind.LEADER, description);
  }

  private static boolean improvesBalance(
      RegionInfo region,
      StoreInfo source,
      StoreInfo target,
      SchedulerClusterView view,
      LeaderScorer scorer) {
    return scorer.shouldBalance(source, target, region.balanceSize())
        && !view.mustWaitForLeaders(target)
        && !view.recentMoves().undoesTransfer(region.id(), source.id(), target.id(), Goal.AMOUNT);
  }

  /// Hot Regions are left to [BalanceHotRegionScheduler].
  private static boolean isSchedulableAndCold(RegionInfo region, SchedulerClusterView view) {
    return view.isSchedulable(region) && !view.hotRates().containsKey(region.id());
  }

  private static @Nullable Peer pickTransferTarget(
      RegionInfo region, StoreInfo source, SchedulerClusterView view, LeaderScorer scorer) {
    var targetPeer = OperatorFactory.pickTransferTarget(view, region);
    var target = targetPeer == null ? null : view.store(targetPeer.store());
    return target != null && improvesBalance(region, source, target, view, scorer)
        ? targetPeer
        : null;
  }

  private @Nullable Operator transferLeaderIn(
      StoreInfo target, SchedulerClusterView view, LeaderScorer scorer) {
    var region =
        inPicker.next(
            target.id(),
            view.followerRegionIds(target.id()),
            view,
            candidate ->
                isSchedulableAndCold(candidate, view)
                    && shouldTransferTo(target, candidate, view, scorer));
    return region == null ? null : transfer(region, target.id(), view);
  }

  private static boolean shouldTransferTo(
      StoreInfo target, RegionInfo region, SchedulerClusterView view, LeaderScorer scorer) {
    var peer = region.region().peerOn(target.id());
    var leader = region.leader();
    var source = leader == null ? null : view.store(leader.store());
    return peer != null
        && source != null
        && view.allowsLeaderTransferOut(source)
        && OperatorFactory.canLead(view, region, peer)
        && improvesBalance(region, source, target, view, scorer);
  }
}
