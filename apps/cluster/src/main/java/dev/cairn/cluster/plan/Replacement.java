package dev.cairn.cluster.plan;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Step.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The cluster of the topology, in which empty servers have taken the names and addresses of some
/// that lost their data, and every Region has its voters again.
///
/// A PD member is removed and joins again. An empty store registers at the old one's address. PD
/// admits it only if every Region has a quorum without the old one.
public record Replacement(List<Server> servers) implements Goal {
  /// Replaces the servers of these names, and those on these hosts that need it. Throws
  /// [CairnException] if a name has no server that needs it.
  public static Replacement of(Observation seen, List<String> names) {
    if (!seen.cluster().isKnown()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "a replacement needs PD's quorum: " + seen.cluster().outage());
    }
    for (var name : names) {
      var named = seen.named(List.of(name));
      if (named.stream()
          .noneMatch(server -> isNeeded(seen, server) || mayBeUnfinished(seen, server))) {
        var server = named.getFirst();
        var problem = seen.problem(server);
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            seen.isIn(State.MAINTENANCE, server)
                ? server.name()
                    + " is stopped for maintenance; run 'cairn cluster maintenance end' first"
                : "only a server whose data is gone is replaced, and %s is %s"
                    .formatted(server.name(), problem.isEmpty() ? "ready" : problem));
      }
    }
    return new Replacement(
        seen.named(names).stream().filter(server -> isNeeded(seen, server)).toList());
  }

  /// An interrupted replacement leaves a server that has yet to join, start or get its replicas.
  private static boolean mayBeUnfinished(Observation seen, Server server) {
    return seen.missing().contains(server)
        || seen.isIn(State.STOPPED, server)
        || (seen.isIn(State.RUNNING, server)
            && (!seen.problem(server).isEmpty() || seen.cluster().underReplicated() > 0));
  }

  /// Whether the server's data is gone, although the cluster counts on it.
  public static boolean isNeeded(Observation seen, Server server) {
    return seen.isIn(State.LOST, server)
        || (!server.isHttp()
            && seen.missing().contains(server)
            && seen.cluster().find(server).isPresent());
  }

  /// The next step for one server; empty once the [Planner] can go on.
  public static Optional<Step> next(Observation seen, Server server) {
    if (!isNeeded(seen, server)) {
      return Optional.empty();
    }
    if (!seen.cluster().isKnown()) {
      return Planner.waitFor(seen.cluster().outage());
    }
    return new Planner(seen)
        .conflict()
        .or(() -> {
          // Otherwise PD would keep the old store's id in its list of evictions.
          if (seen.cluster().find(server).filter(Registration::isEvicted).isPresent()) {
            return Planner.act(Action.ALLOW_LEADERS, server);
          }
          if (seen.isIn(State.LOST, server)) {
            return awaitOthers(seen, server).or(() -> Planner.act(Action.RETIRE, server));
          }
          return Planner.act(server.isPd() ? Action.REMOVE : Action.START, server);
        });
  }

  /// A process can go on with the files that it has open, and a quorum may then depend on it.
  private static Optional<Step> awaitOthers(Observation seen, Server server) {
    if (seen.cluster().find(server).filter(Registration::answers).isEmpty()) {
      return Optional.empty();
    }
    return Planner.first(
        seen.wanted(),
        other ->
            other.kind() == server.kind()
                    && !isNeeded(seen, other)
                    && seen.cluster().find(other).filter(known -> !known.answers()).isPresent()
                ? Planner.waitFor(
                    server.name() + " still runs, and " + other.name() + " does not answer")
                : Optional.empty());
  }

  @Override
  public Step next(Observation seen) {
    var step =
        Planner.first(servers, server -> next(seen, server)).orElseGet(() -> Planner.next(seen));
    int incomplete = seen.cluster().underReplicated();
    return step instanceof Step.Done && incomplete > 0
        ? new Step.Wait("Regions that lack a replica: " + incomplete)
        : step;
  }

  @Override
  public List<String> changes(Observation seen) {
    var changes = new ArrayList<String>();
    servers.forEach(server ->
        changes.add(
            "give up the data of "
                + server.name()
                + ", and start it empty at "
                + server.address()));
    changes.addAll(seen.changesExcept(servers));
    changes.add("wait until every Region has its replicas");
    return changes;
  }

  @Override
  public List<Server> removals(Observation seen) {
    return Stream.concat(servers.stream(), seen.surplus().stream()).toList();
  }
}
