package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Evicts the leaders from stores that have a `reject-leader` label.
final class LabelScheduler implements SchedulingStrategy {
  private final LeaderEvictionPlanner evictor = new LeaderEvictionPlanner("label-reject-leader");

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    var rejecting = view.stores().stream().filter(view::rejectsLeaders).map(StoreInfo::id).toList();
    return evictor.nextTransfer(rejecting, view);
  }
}
