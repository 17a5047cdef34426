package dev.cairn.cluster.plan;

import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Step.Action;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/// The servers of one host are stopped, and stay so until a [MaintenanceEnd]. They stop only while
/// all others are ready, and PD and every Region have a quorum without them.
///
/// @param regionsNeeding counts the Regions that have no quorum without the stores of these ids
public record MaintenanceStart(List<Server> servers, ToIntFunction<Set<String>> regionsNeeding)
    implements Goal {
  @Override
  public Step next(Observation seen) {
    var planner = new Planner(seen);
    return planner
        .conflict()
        .or(() -> stopNext(seen, planner))
        .or(() -> Planner.first(servers, server -> awaitStop(seen, server)))
        .orElse(new Step.Done("the host's servers are stopped for maintenance"));
  }

  @Override
  public List<String> changes(Observation seen) {
    return toStop(seen).stream()
        .map(server -> new Step.Act(Action.STOP_FOR_MAINTENANCE, server).text())
        .toList();
  }

  /// The stores come first, while PD is still complete.
  private List<Server> toStop(Observation seen) {
    return seen.instances().reversed().stream()
        .filter(instance ->
            Set.of(State.RUNNING, State.FAILING, State.STOPPED, State.LOST)
                .contains(instance.state()))
        .map(Instance::server)
        .filter(servers::contains)
        .toList();
  }

  private Optional<Step> stopNext(Observation seen, Planner planner) {
    var left = toStop(seen);
    if (left.isEmpty()) {
      return Optional.empty();
    }
    if (!seen.cluster().isKnown()) {
      return Planner.waitFor(seen.cluster().outage());
    }
    return requireQuorums(seen.cluster())
        .or(() -> planner.awaitOthers(servers))
        .or(() -> new HttpPlanner(seen).awaitStop(servers))
        .or(() -> Planner.first(left, planner::moveLeaders))
        .or(() -> Planner.act(Action.STOP_FOR_MAINTENANCE, left.getFirst()));
  }

  private Optional<Step> requireQuorums(ClusterState cluster) {
    long members =
        cluster.servers().stream().filter(other -> other.kind() == Server.Kind.PD).count();
    long own = servers.stream().filter(Server::isPd).count();
    if (2 * own >= members) {
      return Planner.blocked(
          "PD has no quorum without this host, which has %d of its %d members"
              .formatted(own, members));
    }
    int regions =
        regionsNeeding.applyAsInt(
            servers.stream()
                .filter(Server::isStore)
                .flatMap(server -> cluster.find(server).stream())
                .map(Registration::id)
                .collect(Collectors.toSet()));
    return regions == 0
        ? Optional.empty()
        : Planner.blocked(
            "Regions that have no quorum without this host: " + regions + "; see 'cairn status'");
  }

  private static Optional<Step> awaitStop(Observation seen, Server server) {
    if (seen.isIn(State.STOPPING, server) || seen.isIn(State.UNREACHABLE, server)) {
      return Planner.waitFor(server.name() + ": " + seen.problem(server));
    }
    return seen.cluster().find(server).filter(Registration::answers).isPresent()
        ? Planner.waitFor(server.name() + " still answers")
        : Optional.empty();
  }
}
