package dev.cairn.cluster.plan;

import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Server.Kind;
import dev.cairn.cluster.plan.Step.Action;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// Chooses the next step: first what cannot reduce availability, then additions, removals and
/// restarts.
///
/// - A running server is stopped only while all other PD members and stores are fully ready, and
///   every Region has its voters.
/// - A server is uninstalled only once PD no longer counts on it.
/// - An empty server never takes the place of a registered one, and a new PD cluster is never
///   created for existing stores.
///
/// The [HttpPlanner] has the rules for HTTP servers.
public final class Planner {
  private static final String REPLACE = "replace it with 'cairn cluster replace'";

  private final Observation seen;
  private final ClusterState cluster;

  Planner(Observation seen) {
    this.seen = seen.ofKinds(kind -> kind != Kind.HTTP);
    this.cluster = this.seen.cluster();
  }

  public static Step next(Observation seen) {
    var planner = new Planner(seen);
    var http = new HttpPlanner(seen);
    var step = planner.change();
    return planner
        .conflict()
        .or(http::retireEarly)
        .or(() -> step.filter(own -> !mayLast(own)))
        .or(http::repair)
        .or(() -> step)
        .or(http::change)
        .orElseGet(Step.Done::new);
  }

  /// Whether a step may come again in every round, as does a setting that PD refuses.
  private static boolean mayLast(Step step) {
    return step instanceof Step.Wait
        || step instanceof Step.Blocked
        || (step instanceof Step.Configure setting && setting.needsAllServers());
  }

  /// The next step for PD and the stores.
  private Optional<Step> change() {
    return first(seen.instances(), instance -> repair(instance, isNeeded(instance.server())))
        .or(this::bootstrapPd)
        .or(this::awaitPd)
        .or(() -> first(seen.instances(), this::conclude))
        .or(() -> first(seen.missing(), this::add))
        .or(() -> configure(false))
        .or(() -> first(seen.missing(), Planner::reportLost))
        .or(this::edgeRule)
        .or(this::remove)
        .or(this::restart)
        .or(() -> first(seen.wanted(), this::awaitReady))
        .or(this::awaitUnmanaged)
        .or(() -> configure(true));
  }

  Optional<Step> conflict() {
    for (var server : seen.missing()) {
      for (var old : seen.surplus()) {
        if (old.name().equals(server.name()) || old.address().equals(server.address())) {
          return blocked(
              "%s differs from the installed %s in its name, kind, address, data directory or CA, which cannot change; add a new server instead"
                  .formatted(server.name(), old.name()));
        }
      }
      if (cluster.find(server).filter(Registration::answers).isPresent()) {
        return blocked(
            "%s answers at %s, but it is not installed where the topology says; check 'directory'"
                .formatted(server.name(), server.address()));
      }
    }
    return Optional.empty();
  }

  private static Optional<Step> reportLost(Server server) {
    return blocked(
        "PD knows %s, but it is not installed. If its data is lost, %s"
            .formatted(server.name(), REPLACE));
  }

  private Optional<Step> configure(boolean areAllReady) {
    return first(
        seen.settings(),
        setting ->
            areAllReady || !setting.needsAllServers() ? Optional.of(setting) : Optional.empty());
  }

  private Optional<Step> awaitUnmanaged() {
    return first(
        cluster.servers(),
        other ->
            other.problem().isEmpty()
                ? Optional.empty()
                : waitFor(
                    other.key()
                        + " is not managed here, and not ready; start it, or remove it with 'cairn ctl'"));
  }

  /// False for a new cluster, and after PD has lost its data.
  private boolean pdKnowsStores() {
    return cluster.servers().stream().anyMatch(server -> server.kind() != Kind.PD);
  }

  /// Whether no store has been installed yet. An unreachable host may have one.
  private boolean isNew() {
    return seen.instances().stream()
            .allMatch(instance -> instance.server().isPd() && instance.state() != State.UNREACHABLE)
        && !pdKnowsStores();
  }

  private boolean isNeeded(Server server) {
    return seen.wanted().contains(server)
        || cluster.find(server).isPresent()
        || (server.isPd() && !cluster.isKnown());
  }

  /// These need no PD, which may be down because of them.
  static Optional<Step> repair(Instance instance, boolean isNeeded) {
    var server = instance.server();
    if (instance.state() == State.STOPPED && isNeeded) {
      return act(Action.START, server);
    }
    if (instance.state() == State.FAILING && instance.isOutdated()) {
      return act(Action.STOP_FAILING, server);
    }
    return instance.hasStaleFiles() ? act(Action.DISTRIBUTE, server) : Optional.empty();
  }

  /// Starts the first PD members of a new cluster.
  private Optional<Step> bootstrapPd() {
    return seen.missing().stream()
        .filter(server ->
            server.isPd() && isNew() && (!cluster.isKnown() || cluster.find(server).isPresent()))
        .findFirst()
        .flatMap(server -> act(Action.BOOTSTRAP_PD, server));
  }

  private Optional<Step> awaitPd() {
    if (cluster.isKnown()) {
      return Optional.empty();
    }
    return seen.instances().stream()
        .filter(instance ->
            Set.of(State.FAILING, State.LOST, State.UNREACHABLE).contains(instance.state()))
        .findFirst()
        .flatMap(
            instance -> waitFor(instance.server().name() + ": " + seen.problem(instance.server())))
        .or(() -> waitFor(cluster.outage()));
  }

  /// Ends a restart or a removal that is complete, or no longer wanted.
  private Optional<Step> conclude(Instance instance) {
    var server = instance.server();
    var registered = cluster.find(server);
    if (!seen.wanted().contains(server)) {
      return registered.isEmpty() && pdKnowsStores() && instance.state() != State.UNREACHABLE
          ? act(Action.RETIRE, server)
          : Optional.empty();
    }
    // An administrator may be removing a dead store.
    if (registered.isPresent()
        && seen.problem(server).isEmpty()
        && !registered.get().removal().isEmpty()) {
      return act(Action.CANCEL_REMOVAL, server);
    }
    return instance.isEvicting() && !instance.isOutdated() && seen.problem(server).isEmpty()
        ? act(Action.ALLOW_LEADERS, server)
        : Optional.empty();
  }

  /// PD members join one at a time.
  private Optional<Step> add(Server server) {
    if (cluster.find(server).isPresent()) {
      return Optional.empty();
    }
    if (!server.isPd()) {
      // Only the first store may bootstrap the cluster.
      return pdKnowsStores() || isNew()
          ? act(Action.START, server)
          : first(seen.instances(), instance -> awaitReady(instance.server()));
    }
    var members =
        seen.wanted().stream()
            .filter(other -> other.isPd() && seen.instance(other).isPresent())
            .toList();
    return first(members, this::awaitReady).or(() -> act(Action.JOIN, server));
  }

  private Optional<Step> edgeRule() {
    int count =
        (int)
            seen.wanted().stream()
                .filter(server -> server.kind() == Kind.EDGE && cluster.find(server).isPresent())
                .count();
    return count == cluster.edgeReplicas()
        ? Optional.empty()
        : Optional.of(new Step.SetEdgeReplicas(count));
  }

  /// One at a time, and a dead server first, so that the quorum never depends on it.
  private Optional<Step> remove() {
    var leaving =
        seen.surplus().stream()
            .filter(server -> cluster.find(server).isPresent())
            .sorted(Comparator.comparing(server -> seen.problem(server).isEmpty()))
            .toList();
    for (var server : leaving) {
      var removal = cluster.find(server).orElseThrow().removal();
      if (!removal.isEmpty()) {
        return waitFor(server.name() + ": " + removal);
      }
    }
    return first(
        leaving,
        server ->
            first(
                    seen.wanted().stream().filter(other -> other.kind() == server.kind()).toList(),
                    this::awaitReady)
                .or(() -> act(Action.REMOVE, server)));
  }

  /// Of each kind, an unready server comes first, since the change may be its remedy. The PD leader
  /// comes last.
  private Optional<Step> restart() {
    return seen.instances().stream()
        .filter(instance -> instance.isOutdated() && instance.state() == State.RUNNING)
        .min(
            Comparator.comparing((Instance instance) -> !instance.isEvicting())
                .thenComparing(instance -> instance.server().kind())
                .thenComparing(instance -> seen.problem(instance.server()).isEmpty())
                .thenComparing(
                    instance -> instance.server().isPd() && leaders(instance.server()) > 0))
        .flatMap(instance ->
            awaitOthers(List.of(instance.server()))
                .or(() -> moveLeaders(instance.server()))
                .or(() -> act(Action.STOP, instance.server())));
  }

  /// Edge nodes do not vote, so they delay only each other.
  Optional<Step> awaitOthers(List<Server> stopping) {
    boolean areEdges = stopping.stream().anyMatch(server -> server.kind() == Kind.EDGE);
    Predicate<Kind> counts = kind -> kind != Kind.EDGE || areEdges;
    var unready =
        first(
            seen.wanted().stream()
                .filter(other -> !stopping.contains(other) && counts.test(other.kind()))
                .toList(),
            this::awaitReady);
    if (unready.isPresent()) {
      return unready;
    }
    // These include servers that were started by other means.
    for (var other : cluster.servers()) {
      if (stopping.stream().noneMatch(server -> server.key().equals(other.key()))
          && counts.test(other.kind())
          && !other.problem().isEmpty()) {
        return waitFor(other.key() + ": " + other.problem());
      }
    }
    return cluster.underReplicated() == 0
        ? Optional.empty()
        : waitFor("Regions with too few replicas for a restart: " + cluster.underReplicated());
  }

  Optional<Step> moveLeaders(Server server) {
    if (server.isPd()) {
      boolean isAlone =
          cluster.servers().stream().filter(other -> other.kind() == Kind.PD).count() == 1;
      return leaders(server) == 0 || isAlone ? Optional.empty() : act(Action.MOVE_LEADERS, server);
    }
    if (server.kind() == Kind.STORE
        && cluster.find(server).filter(store -> !store.isEvicted()).isPresent()) {
      return act(Action.MOVE_LEADERS, server);
    }
    return leaders(server) == 0
        ? Optional.empty()
        : waitFor(server.name() + ": leaders left: " + leaders(server));
  }

  private int leaders(Server server) {
    return cluster.find(server).map(Registration::leaders).orElse(0);
  }

  private Optional<Step> awaitReady(Server server) {
    return awaitReady(seen, server);
  }

  static Optional<Step> awaitReady(Observation seen, Server server) {
    var problem = seen.problem(server);
    if (seen.isIn(State.LOST, server)) {
      return blocked(server.name() + " has lost its data; mount its disk, or " + REPLACE);
    }
    if (seen.isIn(State.MAINTENANCE, server)) {
      return blocked(
          server.name() + " is stopped for maintenance; 'cairn cluster maintenance end' starts it");
    }
    return problem.isEmpty() ? Optional.empty() : waitFor(server.name() + ": " + problem);
  }

  static <T> Optional<Step> first(List<T> items, Function<T, Optional<Step>> rule) {
    return items.stream().map(rule).flatMap(Optional::stream).findFirst();
  }

  static Optional<Step> act(Action action, Server server) {
    return Optional.of(new Step.Act(action, server));
  }

  static Optional<Step> waitFor(String reason) {
    return Optional.of(new Step.Wait(reason));
  }

  static Optional<Step> blocked(String reason) {
    return Optional.of(new Step.Blocked(reason));
  }
}
