package dev.cairn.cluster.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Server.Kind;
import dev.cairn.cluster.plan.Step.Action;
import dev.cairn.rpc.channel.HostPort;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/// A cluster that changes slowly and fails at random, and asserts that each step is safe.
final class ModelCluster {
  final Map<Server, Node> nodes = new LinkedHashMap<>();
  final List<Server> wanted = new ArrayList<>();
  final Set<Action> executed = EnumSet.noneOf(Action.class);
  int revision;
  int files;
  int edgeReplicas;
  int underReplicated;
  private final Random random;

  static final class Node {
    State state = State.STOPPED;
    boolean isInstalled;
    boolean isCutOff;
    boolean isRegistered;
    boolean wasRemoved;
    boolean isCaughtUp;
    boolean isDraining;
    boolean isEvicted;
    boolean isEvicting;
    int leaders;
    int starts;
    int revision;
    int files;

    boolean isUp() {
      return state == State.RUNNING && !isCutOff;
    }

    boolean isReady() {
      return isUp() && isCaughtUp;
    }
  }

  ModelCluster(Random random) {
    this.random = random;
  }

  Server want(Kind kind) {
    return want(kind, new HostPort("n" + nodes.size(), 1));
  }

  Server want(Kind kind, HostPort address) {
    var server = new Server(kind, "n" + nodes.size(), address, 2, "data", "");
    nodes.put(server, new Node());
    wanted.add(server);
    return server;
  }

  Observation observe() {
    var instances = new ArrayList<Instance>();
    var registered = new ArrayList<Registration>();
    nodes.forEach((server, node) -> {
      boolean isWanted = wanted.contains(server);
      if (node.isInstalled) {
        instances.add(
            node.isCutOff
                ? Instance.unreachable(server, "")
                : new Instance(
                    server,
                    node.state,
                    isWanted && node.revision != revision,
                    isWanted && node.files != files,
                    node.isEvicting,
                    ""));
      }
      // A server that was told to stop may still say that it is ready.
      boolean saysReady = node.isReady() || node.state == State.STOPPING;
      if (node.isRegistered) {
        registered.add(
            new Registration(
                server.kind(),
                server.key(),
                server.address(),
                server.isHttp() ? server.secondAddress().toString() : server.name(),
                node.leaders,
                node.isEvicted,
                saysReady ? "" : "not ready",
                (node.isInstalled && (node.isUp() || saysReady))
                    || hasSuccessorAtItsStatusPort(server),
                node.isDraining ? "draining" : ""));
      }
    });
    return new Observation(
        wanted,
        instances,
        hasQuorum()
            ? new ClusterState("", registered, underReplicated, edgeReplicas, List.of())
            : ClusterState.unknown("no quorum"),
        List.of());
  }

  /// @param isInterrupted whether a step of two parts ends after the first
  void execute(Step step, boolean isInterrupted) {
    assertThat(step).isNotInstanceOf(Step.Blocked.class);
    if (step instanceof Step.SetEdgeReplicas(var count)) {
      edgeReplicas = count;
    }
    if (step instanceof Step.ListHttpServer(var listed)) {
      nodes.get(listed).isRegistered = true;
    }
    if (step instanceof Step.UnlistHttpServer(var address, var mayReturn)) {
      var gone =
          nodes.get(
              nodes.keySet().stream()
                  .filter(each -> each.address().equals(address))
                  .findAny()
                  .orElseThrow());
      assertThat(gone.isInstalled && gone.isUp()).isFalse();
      assertThat(mayReturn).isEqualTo(gone.isInstalled);
      gone.isRegistered = false;
    }
    if (!(step instanceof Step.Act(var action, var server))) {
      return;
    }
    executed.add(action);
    if (server.isHttp() && Set.of(Action.STOP, Action.RETIRE).contains(action)) {
      stopHttpServer(server, action == Action.RETIRE && !isInterrupted);
      return;
    }
    assertThat(!server.isHttp() || nodes.get(server).isRegistered).isTrue();
    act(action, server, isInterrupted);
  }

  private void act(Action action, Server server, boolean isInterrupted) {
    var node = nodes.get(server);
    switch (action) {
      case BOOTSTRAP_PD -> {
        assertThat(registered(Kind.STORE)).isEmpty();
        wanted.stream()
            .filter(Server::isPd)
            .forEach(member -> nodes.get(member).isRegistered = true);
        start(node, isInterrupted);
      }
      case JOIN, START -> start(node, isInterrupted);
      case DISTRIBUTE -> node.files = files;
      case MOVE_LEADERS -> {
        node.isEvicting = !server.isPd();
        node.isEvicted = node.isEvicting && !isInterrupted;
        node.leaders = server.isPd() ? 0 : node.leaders;
      }
      case STOP -> {
        assertThat(node.leaders + underReplicated).isZero();
        assertThat(Stream.concat(registered(Kind.PD), registered(Kind.STORE)))
            .allMatch(other -> other.equals(node) || other.isReady());
        assertThat(registered(Kind.PD))
            .allMatch(member -> server.isPd() || node.isEvicting || member.revision == revision);
        node.state = State.STOPPING;
      }
      case STOP_FOR_MAINTENANCE -> {
        assertThat(node.leaders + underReplicated).isZero();
        assertThat(nodes)
            .allSatisfy((other, its) ->
                assertThat(its.isReady() || other.address().host().equals(server.address().host()))
                    .isTrue());
        node.state = State.MAINTENANCE;
      }
      case STOP_FAILING -> {
        assertThat(node.isUp()).isFalse();
        node.state = State.STOPPED;
      }
      case ALLOW_LEADERS -> {
        assertThat(node.isReady() || !node.isInstalled).isTrue();
        node.isEvicted = false;
        node.isEvicting = isInterrupted;
      }
      case REMOVE -> {
        if (server.isPd() && !node.isInstalled) {
          node.isRegistered = false;
        } else {
          remove(server, node);
        }
      }
      case CANCEL_REMOVAL -> node.isDraining = false;
      case RETIRE -> {
        if (node.state == State.LOST) {
          node.isInstalled = isInterrupted;
          node.state = isInterrupted ? State.LOST : State.STOPPED;
          return;
        }
        assertThat(node.isRegistered || wanted.contains(server)).isFalse();
        node.isInstalled = isInterrupted;
        node.state = State.STOPPED;
      }
    }
  }

  private void stopHttpServer(Server server, boolean uninstalls) {
    var node = nodes.get(server);
    if (node.isReady() && wanted.contains(server)) {
      assertThat(wanted).filteredOn(Server::isHttp).allMatch(other -> nodes.get(other).isReady());
    } else if (node.isReady() && node.isRegistered && wanted.stream().anyMatch(Server::isHttp)) {
      assertThat(registered(Kind.HTTP)).anyMatch(other -> !other.equals(node) && other.isReady());
    }
    node.isInstalled = !uninstalls;
    node.state = uninstalls ? State.STOPPED : State.STOPPING;
  }

  private void start(Node node, boolean isInterrupted) {
    assertThat(node.state).isIn(State.STOPPED, State.MAINTENANCE);
    node.starts++;
    node.isInstalled = true;
    node.isCaughtUp = false;
    node.revision = revision;
    node.files = files;
    node.state = isInterrupted ? State.STOPPED : State.RUNNING;
  }

  private void remove(Server server, Node node) {
    assertThat(wanted)
        .doesNotContain(server)
        .allMatch(other -> other.kind() != server.kind() || nodes.get(other).isReady());
    assertThat(nodes.values()).noneMatch(other -> other.isDraining);
    node.isDraining = !server.isPd();
    node.isRegistered = !server.isPd();
    node.wasRemoved = true;
    assertThat(hasQuorum()).isTrue();
  }

  void passTime() {
    underReplicated = Math.max(0, underReplicated - 1);
    nodes.forEach((server, node) -> {
      if (random.nextInt(3) > 0) {
        return;
      }
      if (node.isCutOff) {
        node.isCutOff = false;
      } else if (node.state == State.STOPPING) {
        node.state = State.STOPPED;
      } else if (node.state == State.FAILING) {
        node.state = State.RUNNING;
      } else if (node.isDraining) {
        node.isDraining = false;
        node.isRegistered = false;
      } else if (node.isUp() && hasQuorum()) {
        node.isCaughtUp = node.isRegistered;
        node.isRegistered |= !node.wasRemoved && !server.isHttp();
        node.leaders =
            node.isEvicted || server.kind() == Kind.EDGE || server.isHttp() ? 0 : random.nextInt(2);
      }
    });
  }

  /// Returns the actions that were needed.
  List<Step.Act> reach(Goal goal) {
    var actions = new ArrayList<Step.Act>();
    for (int round = 0; round < 2_000; round++) {
      var step = goal.next(observe());
      if (step instanceof Step.Done) {
        return actions;
      }
      if (step instanceof Step.Act act) {
        actions.add(act);
      }
      execute(step, false);
      passTime();
    }
    throw new AssertionError("stuck at " + goal.next(observe()));
  }

  void injectFault() {
    var node = List.copyOf(nodes.values()).get(random.nextInt(nodes.size()));
    if (!node.isUp()) {
      return;
    }
    switch (random.nextInt(4)) {
      case 0 -> node.state = State.FAILING;
      case 1 -> node.state = State.STOPPED;
      case 2 -> node.isCutOff = true;
      default -> underReplicated = 20;
    }
    node.isCaughtUp = false;
  }

  private boolean hasSuccessorAtItsStatusPort(Server server) {
    return server.isHttp()
        && wanted.stream()
            .anyMatch(other ->
                !other.equals(server)
                    && other.secondAddress().equals(server.secondAddress())
                    && nodes.get(other).isUp());
  }

  private boolean hasQuorum() {
    return 2 * registered(Kind.PD).filter(Node::isUp).count() > registered(Kind.PD).count();
  }

  private Stream<Node> registered(Kind kind) {
    return nodes.keySet().stream()
        .filter(server -> server.kind() == kind)
        .map(nodes::get)
        .filter(node -> node.isRegistered);
  }
}
