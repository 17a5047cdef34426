package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Continuously moves replicas, to each store in turn. For testing.
final class ShuffleRegionScheduler implements SchedulingStrategy {
  private final RoundRobinRegionPicker picker = new RoundRobinRegionPicker();
  private long lastSource;
  private long lastTarget;

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    for (StoreInfo source : RoundRobinStorePicker.after(lastSource, view)) {
      lastSource = source.id();
      var region =
          picker.next(
              source.id(),
              view.followerRegionIds(source.id()),
              view,
              candidate ->
                  view.isSchedulable(candidate)
                      && selectTarget(view, candidate, source.id()) != null);
      var target = region == null ? null : selectTarget(view, region, source.id());
      var from = region == null ? null : region.region().peerOn(source.id());
      if (region != null && target != null && from != null) {
        lastTarget = target.id();
        return OperatorFactory.movePeer(
            view, region, from, target.id(), Operator.Kind.REGION, "shuffle-region");
      }
    }
    return null;
  }

  private @Nullable StoreInfo selectTarget(
      SchedulerClusterView view, RegionInfo region, long source) {
    return RoundRobinStorePicker.nextTarget(lastTarget, view, region, source);
  }
}
