package dev.cairn.cluster.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Server.Kind;
import dev.cairn.cluster.plan.Step.Act;
import dev.cairn.cluster.plan.Step.Action;
import dev.cairn.rpc.channel.HostPort;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Restarts, replacements and maintenance, on three hosts with a PD member and a store each. The
/// model asserts that each step is safe.
final class GoalsTest {
  private final ModelCluster cluster = new ModelCluster(new Random(0));
  private final Server member = cluster.want(Kind.PD, new HostPort("a", 1));
  private final Server store = cluster.want(Kind.STORE, new HostPort("a", 3));
  private final List<Server> host = List.of(member, store);

  @BeforeEach
  void deploy() {
    for (var name : List.of("b", "c")) {
      cluster.want(Kind.PD, new HostPort(name, 1));
      cluster.want(Kind.STORE, new HostPort(name, 3));
    }
    cluster.reach(Goal.TOPOLOGY);
  }

  @Test
  void aRestartStartsEachNamedServerOnce() {
    var restart = new Restart(cluster.observe().named(List.of("a")));
    assertThat(restart.changes(cluster.observe())).containsExactly("restart n0", "restart n1");

    cluster.reach(restart);

    assertThat(cluster.nodes.values())
        .extracting(node -> node.starts)
        .containsExactly(2, 2, 1, 1, 1, 1);
    assertThat(cluster.nodes.values()).noneMatch(node -> node.isEvicted);
  }

  @Test
  void anUnknownNameIsRefused() {
    assertThatThrownBy(() -> cluster.observe().named(List.of("a", "z")))
        .hasMessageContaining("no server or host 'z'");
  }

  @Test
  void aServerInMaintenanceStartsOnlyWhenThatEnds() {
    cluster.nodes.get(member).leaders = 1;
    cluster.reach(new MaintenanceStart(host, _ -> 0));

    assertThat(host).allMatch(server -> cluster.nodes.get(server).state == State.MAINTENANCE);
    assertThat(Planner.next(cluster.observe())).isInstanceOf(Step.Blocked.class);
    assertThat(
            new MaintenanceStart(cluster.observe().named(List.of("b")), _ -> 0)
                .next(cluster.observe())
                .text())
        .contains("n0 is stopped for maintenance");

    cluster.reach(new MaintenanceEnd(host));
    assertThat(cluster.nodes.values()).allMatch(node -> node.isReady() && !node.isEvicted);
  }

  @Test
  void maintenanceIsRefusedForAHostThatAQuorumNeeds() {
    assertThat(
            new MaintenanceStart(host, ids -> ids.contains(store.name()) ? 6 : 0)
                .next(cluster.observe()))
        .isEqualTo(
            new Step.Blocked(
                "Regions that have no quorum without this host: 6; see 'cairn status'"));

    cluster.want(Kind.PD, new HostPort("a", 5));
    cluster.reach(Goal.TOPOLOGY);
    assertThat(
            new MaintenanceStart(cluster.observe().named(List.of("a")), _ -> 0)
                .next(cluster.observe()))
        .isEqualTo(
            new Step.Blocked("PD has no quorum without this host, which has 2 of its 4 members"));
  }

  @Test
  void aServerThatLostItsDataStartsOnlyAsAReplacement() {
    host.forEach(server -> cluster.nodes.get(server).state = State.LOST);
    cluster.revision++;
    assertThat(Planner.next(cluster.observe()).text())
        .contains("has lost its data", "cairn cluster replace");
    cluster.revision--;

    assertThat(cluster.reach(Replacement.of(cluster.observe(), List.of("a"))))
        .containsExactly(
            new Act(Action.RETIRE, member),
            new Act(Action.REMOVE, member),
            new Act(Action.RETIRE, store),
            new Act(Action.START, store),
            new Act(Action.JOIN, member));
  }

  @Test
  void aReplacementOnAReinstalledHostEndsOnlyOnceTheRegionsAreComplete() {
    var node = cluster.nodes.get(store);
    node.isInstalled = false;
    node.state = State.STOPPED;
    node.isEvicted = true;
    cluster.underReplicated = 100;

    assertThat(cluster.reach(Replacement.of(cluster.observe(), List.of(store.name()))))
        .containsExactly(new Act(Action.ALLOW_LEADERS, store), new Act(Action.START, store));
    assertThat(cluster.underReplicated).isZero();
  }

  @Test
  void anInterruptedReplacementIsFinishedByTheSameCommand() {
    cluster.underReplicated = 100;

    assertThat(cluster.reach(Replacement.of(cluster.observe(), List.of(store.name())))).isEmpty();
    assertThat(cluster.underReplicated).isZero();
  }

  @Test
  void aProcessWithoutItsDataIsNotStoppedWhileAnotherStoreIsDown() {
    cluster.nodes.get(cluster.wanted.getLast()).isCutOff = true;
    var seen =
        cluster
            .observe()
            .withInstances(instance ->
                instance.server().equals(store) ? instance.withState(State.LOST) : instance);

    assertThat(Replacement.of(seen, List.of("a")).next(seen))
        .isEqualTo(new Step.Wait("n1 still runs, and n5 does not answer"));
  }

  @Test
  void maintenanceAlsoStopsAServerWithoutItsData() {
    cluster.nodes.get(store).state = State.LOST;
    cluster.nodes.get(store).leaders = 0;

    assertThat(cluster.reach(new MaintenanceStart(host, _ -> 0)))
        .contains(new Act(Action.STOP_FOR_MAINTENANCE, store));
  }

  @Test
  void aServerWithDataIsNotReplaced() {
    assertThatThrownBy(() -> Replacement.of(cluster.observe(), List.of("a")))
        .hasMessageContaining("n0 is ready");
    cluster.nodes.get(store).isCutOff = true;
    assertThatThrownBy(() -> Replacement.of(cluster.observe(), List.of("n1")))
        .hasMessageContaining("n1 is unreachable");
  }

  @Test
  void aServerThatAnswersFromAnotherDirectoryIsNeitherLostNorReplaced() {
    var seen = cluster.observe();
    var elsewhere = new Observation(seen.wanted(), List.of(), seen.cluster(), List.of());

    for (var goal :
        List.of(
            Goal.TOPOLOGY,
            Replacement.of(elsewhere, List.of("a")),
            new MaintenanceStart(host, _ -> 0))) {
      assertThat(goal.next(elsewhere))
          .isInstanceOfSatisfying(
              Step.Blocked.class, step -> assertThat(step.text()).contains("check 'directory'"));
    }
  }
}
