package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.schedule.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Transfers to the configured stores the leader of every Region they have a voter of, and keeps
/// the leaders there.
final class GrantLeaderScheduler implements SchedulingStrategy {
  private final OnlineConfig<StoreListConfig> settings;
  private final RoundRobinRegionPicker picker = new RoundRobinRegionPicker();

  GrantLeaderScheduler(OnlineConfig<StoreListConfig> settings) {
    this.settings = settings;
  }

  @Override
  public boolean blocksLeaderTransferOut(long store) {
    return settings.get().ids().contains(store);
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    for (long store : settings.get().ids()) {
      var region =
          picker.next(
              store,
              view.followerRegionIds(store),
              view,
              candidate -> canTransferTo(view, candidate, store));
      if (region != null) {
        return OperatorFactory.transferLeader(region, store, Operator.Kind.LEADER, "grant-leader");
      }
    }
    return null;
  }

  /// Never takes a leader from another configured store.
  private boolean canTransferTo(SchedulerClusterView view, RegionInfo region, long store) {
    var leader = region.leader();
    var peer = region.region().peerOn(store);
    return leader != null
        && peer != null
        && !blocksLeaderTransferOut(leader.store())
        && !view.hasOperator(region.id())
        && view.maySchedule(region)
        && OperatorFactory.canLead(view, region, peer);
  }
}
