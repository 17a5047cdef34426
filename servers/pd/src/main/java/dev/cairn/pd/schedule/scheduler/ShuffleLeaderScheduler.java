package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Continuously transfers leaders, to each store in turn. For testing.
final class ShuffleLeaderScheduler implements SchedulingStrategy {
  private final RoundRobinRegionPicker picker = new RoundRobinRegionPicker();
  private long lastStore;

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    for (StoreInfo store : RoundRobinStorePicker.after(lastStore, view)) {
      lastStore = store.id();
      var region =
          picker.next(
              store.id(),
              view.followerRegionIds(store.id()),
              view,
              candidate -> {
                var peer = candidate.region().peerOn(store.id());
                return view.isSchedulable(candidate)
                    && peer != null
                    && OperatorFactory.canLead(view, candidate, peer);
              });
      if (region != null) {
        return OperatorFactory.transferLeader(
            region, store.id(), Operator.Kind.LEADER, "shuffle-leader");
      }
    }
    return null;
  }
}
