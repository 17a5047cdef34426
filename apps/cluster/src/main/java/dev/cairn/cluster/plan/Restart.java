package dev.cairn.cluster.plan;

import dev.cairn.cluster.plan.Instance.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The cluster of the topology, in which some servers have been restarted once. Not thread-safe.
public final class Restart implements Goal {
  private final Set<Server> pending;

  public Restart(Collection<Server> servers) {
    this.pending = new HashSet<>(servers);
  }

  @Override
  public Step next(Observation seen) {
    pending.removeIf(
        server -> seen.isIn(State.STOPPING, server) || seen.isIn(State.STOPPED, server));
    return Planner.next(
        seen.withInstances(
            instance -> pending.contains(instance.server()) ? instance.outdated() : instance));
  }

  @Override
  public List<String> changes(Observation seen) {
    var changes = new ArrayList<>(seen.changes());
    seen.instances().stream()
        .filter(instance -> pending.contains(instance.server()) && !instance.isOutdated())
        .forEach(instance -> changes.add("restart " + instance.server().name()));
    return changes;
  }
}
