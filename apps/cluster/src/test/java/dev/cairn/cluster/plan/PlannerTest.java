package dev.cairn.cluster.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Server.Kind;
import dev.cairn.cluster.plan.Step.Action;
import dev.cairn.rpc.channel.HostPort;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class PlannerTest {
  private final ModelCluster cluster = deployed(new Random(0));

  @Test
  @Tag("seeded")
  @Tag("full")
  void everyStepIsSafeAndTheClusterConverges() {
    var executed = EnumSet.noneOf(Action.class);
    for (int i = 0; i < 100; i++) {
      long seed = Long.getLong("cairn.seed", 1) + i;
      assertThatCode(() -> executed.addAll(run(new Random(seed))))
          .as("seed %d", seed)
          .doesNotThrowAnyException();
    }
    assertThat(executed)
        .containsAll(
            EnumSet.complementOf(EnumSet.of(Action.CANCEL_REMOVAL, Action.STOP_FOR_MAINTENANCE)));
  }

  @Test
  void aWipedServerIsNotReplacedByAnEmptyOne() {
    for (var node : cluster.nodes.values()) {
      node.isInstalled = false;
      assertThat(next().text()).contains("If its data is lost");
      node.isInstalled = true;
    }
  }

  @Test
  void storesGetNoNewPd() {
    cluster.wanted.stream()
        .filter(Server::isPd)
        .forEach(member -> cluster.nodes.put(member, new ModelCluster.Node()));
    assertThat(next()).isInstanceOf(Step.Wait.class);
    cluster.nodes.values().forEach(node -> node.isCutOff = true);
    assertThat(next()).isInstanceOf(Step.Wait.class);
  }

  @Test
  void aDataDirectoryCannotChange() {
    var old = cluster.wanted.removeLast();
    cluster.wanted.add(new Server(old.kind(), old.name(), old.address(), 2, "/other", ""));
    assertThat(next().text()).contains("cannot change");
  }

  @Test
  void aStoreThatIsWantedAgainStays() {
    var store = cluster.wanted.getLast();
    cluster.nodes.get(store).isDraining = true;
    assertThat(next()).isEqualTo(new Step.Act(Action.CANCEL_REMOVAL, store));
  }

  @Test
  void anAdministratorsEvictionOutlastsARestart() {
    var node = cluster.nodes.get(cluster.wanted.getLast());
    node.isEvicted = true;
    cluster.revision++;
    cluster.reach(Goal.TOPOLOGY);
    assertThat(node.isEvicted).isTrue();
  }

  @Test
  void aForeignStoreIsKeptAndDelaysRestartsWhileItIsDown() {
    var node = cluster.nodes.get(cluster.want(Kind.STORE));
    cluster.wanted.removeLast();
    node.isRegistered = true;
    assertThat(next().text()).contains("not managed here");
    cluster.revision++;
    assertThat(next()).isEqualTo(new Step.Wait("n6:1: not ready"));
  }

  @Test
  void aLostStoreDelaysNeitherARepairNorItsReplacement() {
    cluster.nodes.get(cluster.wanted.getLast()).isInstalled = false;
    var added = cluster.want(Kind.STORE);
    assertThat(next()).isEqualTo(new Step.Act(Action.START, added));
    cluster.nodes.get(cluster.wanted.getFirst()).state = State.STOPPED;
    assertThat(next()).isEqualTo(new Step.Act(Action.START, cluster.wanted.getFirst()));
  }

  @Test
  void anEmptiedPdCausesNoRemovalAndNoBootstrap() {
    cluster.nodes.forEach((server, node) -> node.isRegistered = server.isPd());
    cluster.wanted.removeLast();
    cluster.want(Kind.STORE);
    assertThat(next()).isInstanceOf(Step.Wait.class);
  }

  @Test
  void aFailingHttpServerDelaysOnlyTheOtherHttpServers() {
    var failing = cluster.nodes.get(cluster.want(Kind.HTTP));
    var other = cluster.nodes.get(cluster.want(Kind.HTTP));
    cluster.reach(Goal.TOPOLOGY);
    cluster.revision++;
    for (int round = 0; round < 500; round++) {
      cluster.passTime();
      failing.state = failing.state == State.RUNNING ? State.FAILING : failing.state;
      cluster.execute(next(), false);
    }
    assertThat(cluster.nodes.values())
        .filteredOn(node -> node.revision != cluster.revision)
        .containsExactly(other);
    assertThat(next().text()).contains("n6: failing");

    other.isCaughtUp = false;
    assertThat(next()).isInstanceOf(Step.Wait.class);
    other.state = State.FAILING;
    assertThat(next()).isInstanceOf(Step.Wait.class);
  }

  @Test
  void aWipedHttpServerIsInstalledAgain() {
    var server = cluster.want(Kind.HTTP);
    cluster.reach(Goal.TOPOLOGY);
    cluster.nodes.get(server).isInstalled = false;
    assertThat(next()).isEqualTo(new Step.Act(Action.START, server));
  }

  @Test
  void aSettingThatCannotBeAppliedDoesNotKeepAnHttpServerStopped() {
    var server = cluster.want(Kind.HTTP);
    cluster.reach(Goal.TOPOLOGY);
    cluster.nodes.get(server).state = State.STOPPED;
    var seen = cluster.observe();
    var settings = List.of(new Step.Configure("set leader-zone", true));
    assertThat(
            Planner.next(
                new Observation(seen.wanted(), seen.instances(), seen.cluster(), settings)))
        .isEqualTo(new Step.Act(Action.START, server));
  }

  @Test
  void anHttpServerIsRemovedBeforeAStoreTakesItsDirectory() {
    var old = cluster.want(Kind.HTTP);
    cluster.reach(Goal.TOPOLOGY);
    cluster.wanted.remove(old);
    cluster.wanted.add(
        new Server(Kind.STORE, old.name(), new HostPort(old.address().host(), 3), 4, "data", ""));
    assertThat(next()).isEqualTo(new Step.Act(Action.RETIRE, old));
  }

  @Test
  void httpServersGetNewPortsOneAtATime() {
    var old = List.of(cluster.want(Kind.HTTP), cluster.want(Kind.HTTP));
    cluster.reach(Goal.TOPOLOGY);
    cluster.wanted.removeAll(old);
    old.forEach(server -> cluster.want(Kind.HTTP, new HostPort(server.address().host(), 9)));
    assertThat(cluster.reach(Goal.TOPOLOGY))
        .extracting(Step.Act::action)
        .containsExactly(Action.RETIRE, Action.START, Action.RETIRE, Action.START);
  }

  @Test
  void maintenanceDoesNotStopTheLastReadyHttpServer() {
    var last = cluster.want(Kind.HTTP);
    var failed = cluster.nodes.get(cluster.want(Kind.HTTP));
    cluster.reach(Goal.TOPOLOGY);
    failed.state = State.FAILING;
    assertThat(new MaintenanceStart(List.of(last), _ -> 0).next(cluster.observe()))
        .isEqualTo(new Step.Wait("n7: failing"));
  }

  private Step next() {
    return Planner.next(cluster.observe());
  }

  private static Set<Action> run(Random random) {
    var model = deployed(random);
    for (int round = 0; round < 300; round++) {
      var kind = List.of(Kind.values()).get(random.nextInt(Kind.values().length));
      switch (random.nextInt(100)) {
        case 0 -> model.revision++;
        case 1 -> model.files++;
        case 2, 3 -> model.want(kind);
        case 4, 5, 6 -> {
          var same = model.wanted.stream().filter(server -> server.kind() == kind).toList();
          if (same.size() > (kind == Kind.EDGE || kind == Kind.HTTP ? 0 : 3)) {
            model.wanted.remove(same.get(random.nextInt(same.size())));
          }
        }
        case 7, 8, 9, 10 -> model.injectFault();
        default -> model.passTime();
      }
      model.execute(Planner.next(model.observe()), random.nextInt(5) == 0);
    }
    model.reach(Goal.TOPOLOGY);
    model.nodes.forEach((server, node) -> {
      assertThat(node.isRegistered).isEqualTo(model.wanted.contains(server));
      assertThat(
              !node.isRegistered
                  || (node.isReady()
                      && !node.isEvicted
                      && node.revision == model.revision
                      && node.files == model.files))
          .isTrue();
    });
    assertThat(model.wanted)
        .filteredOn(server -> server.kind() == Kind.EDGE)
        .hasSize(model.edgeReplicas);
    return model.executed;
  }

  private static ModelCluster deployed(Random random) {
    var model = new ModelCluster(random);
    for (int i = 0; i < 6; i++) {
      model.want(i < 3 ? Kind.PD : Kind.STORE);
    }
    model.reach(Goal.TOPOLOGY);
    return model;
  }
}
