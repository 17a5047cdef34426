package dev.cairn.cluster.plan;

import static dev.cairn.cluster.plan.Planner.act;
import static dev.cairn.cluster.plan.Planner.first;
import static dev.cairn.cluster.plan.Planner.waitFor;

import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Step.Action;
import dev.cairn.rpc.channel.HostPort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Chooses the steps for HTTP servers. They have no data, so their failures delay no change of PD
/// or the stores.
///
/// - A ready one is restarted only while all others are ready.
/// - A ready one is removed only if another is ready, if none is wanted, or if a new server needs
///   its name or port.
/// - It is listed in PD before its installation and until after its removal.
final class HttpPlanner {
  private final Observation all;
  private final Observation seen;

  HttpPlanner(Observation all) {
    this.all = all;
    this.seen = all.ofKinds(kind -> kind == Server.Kind.HTTP);
  }

  /// Removes those that are about to lose their role, or whose place a PD member or a store takes.
  Optional<Step> retireEarly() {
    return retire(old ->
        seen.wanted().isEmpty()
            || all.missing().stream().anyMatch(server -> !server.isHttp() && collide(old, server)));
  }

  /// The steps that do not wait for the rest of the cluster.
  Optional<Step> repair() {
    return first(
        seen.instances(),
        instance ->
            Planner.repair(
                awaitTrial().isPresent() ? instance.upToDate() : instance,
                seen.wanted().contains(instance.server())));
  }

  /// The steps once PD and the stores are up to date and ready.
  Optional<Step> change() {
    return first(seen.wanted(), this::add)
        .or(() -> retire(this::mayLeave))
        .or(this::restart)
        .or(() -> awaitOthers(List.of()))
        .or(() -> first(seen.cluster().servers(), this::unlist));
  }

  /// Empty if these servers may stop.
  Optional<Step> awaitStop(List<Server> stopping) {
    return stopping.stream().anyMatch(this::isReady) ? awaitOthers(stopping) : Optional.empty();
  }

  private Optional<Step> awaitOthers(List<Server> stopping) {
    return first(
        seen.wanted(),
        server -> stopping.contains(server) ? Optional.empty() : Planner.awaitReady(seen, server));
  }

  private Optional<Step> add(Server server) {
    if (seen.surplus().stream().anyMatch(old -> collide(old, server))) {
      return Optional.empty();
    }
    if (seen.cluster()
        .find(server)
        .filter(listed -> listed.id().equals(server.secondAddress().toString()))
        .isEmpty()) {
      return Optional.of(new Step.ListHttpServer(server));
    }
    return seen.instance(server).isEmpty() ? act(Action.START, server) : Optional.empty();
  }

  /// An unready server comes first and does not wait for all others, since the change may be its
  /// remedy.
  private Optional<Step> restart() {
    return seen.instances().stream()
        .filter(instance -> instance.isOutdated() && instance.state() == State.RUNNING)
        .map(Instance::server)
        .min(Comparator.comparing(this::isReady))
        .flatMap(server ->
            awaitStop(List.of(server)).or(this::awaitTrial).or(() -> act(Action.STOP, server)));
  }

  /// Waits for the servers that are taking the change, so that a wrong one reaches no second
  /// server, even one that is not ready.
  private Optional<Step> awaitTrial() {
    var onTrial =
        seen.instances().stream()
            .filter(instance ->
                instance.state() == State.STOPPING
                    || (!instance.isOutdated()
                        && Set.of(State.RUNNING, State.FAILING).contains(instance.state())))
            .map(Instance::server)
            .filter(seen.wanted()::contains)
            .toList();
    return first(onTrial, server -> Planner.awaitReady(seen, server));
  }

  private Optional<Step> retire(Predicate<Server> isDue) {
    return seen.surplus().stream()
        .filter(old -> !seen.isIn(State.UNREACHABLE, old))
        .filter(isDue)
        .findFirst()
        .flatMap(old -> act(Action.RETIRE, old));
  }

  /// Servers that get new names or ports take turns.
  private boolean mayLeave(Server old) {
    if (!isReady(old)) {
      return true;
    }
    return seen.missing().stream().anyMatch(server -> collide(old, server))
        ? awaitOthers(seen.missing()).isEmpty()
        : seen.wanted().stream().anyMatch(this::isReady);
  }

  private Optional<Step> unlist(Registration listed) {
    if (seen.wanted().stream().anyMatch(server -> server.key().equals(listed.key()))) {
      return Optional.empty();
    }
    boolean isPortReused =
        all.wanted().stream()
            .flatMap(HttpPlanner::addresses)
            .anyMatch(address -> address.toString().equals(listed.id()));
    if (listed.answers() && !isPortReused) {
      return waitFor("the removed HTTP server at " + listed.key() + " still answers");
    }
    boolean mayReturn = seen.surplus().stream().anyMatch(old -> old.key().equals(listed.key()));
    return Optional.of(new Step.UnlistHttpServer(listed.address(), mayReturn));
  }

  private boolean isReady(Server server) {
    return seen.problem(server).isEmpty();
  }

  private static boolean collide(Server one, Server other) {
    return (one.name().equals(other.name()) && one.address().host().equals(other.address().host()))
        || addresses(one).anyMatch(addresses(other).toList()::contains);
  }

  private static Stream<HostPort> addresses(Server server) {
    return Stream.of(server.address(), server.secondAddress());
  }
}
