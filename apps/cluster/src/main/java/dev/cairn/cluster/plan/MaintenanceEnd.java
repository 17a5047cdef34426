package dev.cairn.cluster.plan;

import dev.cairn.cluster.plan.Instance.State;
import java.util.List;

/// The cluster of the topology, in which these servers run again after a [MaintenanceStart].
public record MaintenanceEnd(List<Server> servers) implements Goal {
  @Override
  public Step next(Observation seen) {
    return Planner.next(asStopped(seen));
  }

  @Override
  public List<String> changes(Observation seen) {
    return asStopped(seen).changes();
  }

  private Observation asStopped(Observation seen) {
    return seen.withInstances(instance ->
        instance.state() == State.MAINTENANCE && servers.contains(instance.server())
            ? instance.withState(State.STOPPED)
            : instance);
  }
}
