package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.operator.Operator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the operators that transfer leaders off stores, one at a time. Not thread-safe.
public final class LeaderEvictionPlanner {
  private final String description;
  private final RoundRobinRegionPicker picker = new RoundRobinRegionPicker();

  /// @param description the description of its operators
  public LeaderEvictionPlanner(String description) {
    this.description = description;
  }

  /// The next transfer, or null if no leader can move. A Region with a missing or pending replica
  /// is still eligible.
  public @Nullable Operator nextTransfer(List<Long> stores, SchedulerClusterView view) {
    for (long store : stores) {
      var region =
          picker.next(
              store,
              view.leaderRegionIds(store),
              view,
              candidate ->
                  isAvailable(candidate, view)
                      && OperatorFactory.pickTransferTarget(view, candidate) != null);
      var target = region == null ? null : OperatorFactory.pickTransferTarget(view, region);
      if (region != null && target != null) {
        return OperatorFactory.transferLeader(
            region, target.store(), Operator.Kind.LEADER, description);
      }
    }
    return null;
  }

  private boolean isAvailable(RegionInfo region, SchedulerClusterView view) {
    if (!description.equals(Operator.EVICT_SLOW_STORE)) {
      return !view.hasOperator(region.id());
    }
    // An election that needs the vote of a hung disk would leave the Region without a leader.
    return (!view.hasOperator(region.id()) || view.isPreemptible(region.id()))
        && region
            .region()
            .hasQuorumWithout(id -> {
              var store = view.store(id);
              return store == null || !store.isLive() || store.stats().hasSlowDisk();
            });
  }
}
