package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.history.Call;
import dev.cairn.sim.history.Outcome;
import dev.cairn.sim.node.Mutation;
import dev.cairn.sim.node.Shape;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.runtime.DiskHealth;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.workload.ClientSession;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests a cluster whose disks fill up. The stores reserve 1 MiB.
@ExtendWith(Quiet.class)
final class FullDisksTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long RESERVE = 1 << 20;
  private static final long ALMOST = RESERVE * 3 / 4;
  private static final long ALREADY = RESERVE / 4;

  private final World world = new World();
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          new Trace(world::now, null),
          new Chance(7),
          Shape.ordinary(3, 1),
          Mutation.NONE,
          1);
  private SimProcess clientProcess;
  private ClientSession client;

  @BeforeEach
  void clusterServes() {
    cluster.start();
    var machine = cluster.clients().getFirst();
    clientProcess = machine.start(cluster::broke);
    client = new ClientSession(cluster, machine, new Chance(8));
    assertThat(run(new Call.Put("old", "value"))).isEqualTo(new Outcome.Done());
    pass(30);
  }

  @AfterEach
  void nothingBroke() {
    var violation = cluster.violation();
    cluster.switchOff();
    assertThat(violation).isNull();
  }

  private void pass(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  private Outcome run(Call call) {
    var outcome = new AtomicReference<Outcome>();
    clientProcess.spawn("client", () -> outcome.set(client.run(call, false)));
    world.runUntil(() -> outcome.get() != null, world.now() + 120 * SECOND);
    return outcome.get();
  }

  private void leave(long bytes, List<StoreNode> stores) {
    for (var store : stores) {
      var disk = store.machine().disk();
      disk.health().capacity(disk.usedBytes() + bytes);
    }
    pass(3);
  }

  private void roomAgain() {
    cluster
        .stores()
        .forEach(store -> store.machine().disk().health().capacity(DiskHealth.CAPACITY));
    pass(3);
  }

  @Test
  void onAlmostFullDisksReadsAndDeletesGoOnAndPutsDoNot() {
    leave(ALMOST, cluster.stores());
    assertThat(run(new Call.Put("new", "value"))).isEqualTo(new Outcome.Refused());
    assertThat(run(new Call.CompareAndSet("old", Optional.of("value"), "other")))
        .isEqualTo(new Outcome.Refused());
    assertThat(run(new Call.Get("old"))).isEqualTo(new Outcome.Read(Optional.of("value")));
    assertThat(run(new Call.Delete("old"))).isEqualTo(new Outcome.Done());
    assertThat(run(new Call.Get("old"))).isEqualTo(new Outcome.Read(Optional.empty()));

    roomAgain();
    assertThat(run(new Call.Put("new", "value"))).isEqualTo(new Outcome.Done());
  }

  @Test
  void onFullDisksOnlyReadsGoOn() {
    leave(ALREADY, cluster.stores());
    assertThat(run(new Call.Delete("old"))).isEqualTo(new Outcome.Refused());
    assertThat(run(new Call.Get("old"))).isEqualTo(new Outcome.Read(Optional.of("value")));

    roomAgain();
    assertThat(run(new Call.Delete("old"))).isEqualTo(new Outcome.Done());
  }

  @Test
  void oneFullFollowerTakesNothingAndCatchesUpOnceItHasRoom() {
    var full = followers().getFirst();
    leave(ALREADY, List.of(full));
    long before = full.machine().disk().usedBytes();
    for (int i = 0; i < 40; i++) {
      assertThat(run(new Call.Put("key" + i, "x".repeat(4096)))).isEqualTo(new Outcome.Done());
    }
    assertThat(full.machine().disk().usedBytes() - before).isLessThan(40 * 4096);

    roomAgain();
    world.runUntil(cluster.watch()::isSettled, world.now() + 60 * SECOND);
    assertThat(cluster.watch().isSettled()).as(cluster.watch().whatIsUnsettled()).isTrue();
  }

  @Test
  void whereNoQuorumHasRoomTheLeaderRefuses() {
    leave(ALREADY, followers());
    assertThat(run(new Call.Put("new", "value"))).isEqualTo(new Outcome.Refused());
    assertThat(run(new Call.Get("old"))).isEqualTo(new Outcome.Read(Optional.of("value")));

    roomAgain();
    assertThat(run(new Call.Put("new", "value"))).isEqualTo(new Outcome.Done());
  }

  private List<StoreNode> followers() {
    return cluster.stores().stream()
        .filter(node -> Objects.requireNonNull(node.store()).leaderCount() == 0)
        .toList();
  }
}
