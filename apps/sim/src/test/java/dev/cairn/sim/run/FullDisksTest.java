package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.node.TestClusters;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimDiskHealth;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.workload.SimRawClient;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests a cluster whose disks fill up. The stores reserve 1 MiB.
@ExtendWith(QuietLogsExtension.class)
final class FullDisksTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long RESERVE = 1 << 20;
  private static final long ALMOST = RESERVE * 3 / 4;
  private static final long ALREADY = RESERVE / 4;

  private final World world = new World();
  private final SimulatedCluster cluster =
      TestClusters.of(world, 7, ClusterTopology.withDefaults(3, 1));
  private SimProcess clientProcess;
  private SimRawClient client;

  @BeforeEach
  void startCluster() {
    cluster.start();
    var machine = cluster.clients().getFirst();
    clientProcess = machine.start(cluster::reportException);
    client = new SimRawClient(cluster, machine, new SeededRandom(8));
    assertThat(run(new RegisterCall.Put("old", "value"))).isEqualTo(new RegisterOutcome.Done());
    advanceSeconds(30);
  }

  @AfterEach
  void assertNoViolation() {
    var violation = cluster.violation();
    cluster.killAll();
    assertThat(violation).isNull();
  }

  private void advanceSeconds(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  private RegisterOutcome run(RegisterCall call) {
    var outcome = new AtomicReference<RegisterOutcome>();
    clientProcess.spawn("client", () -> outcome.set(client.run(call, false)));
    world.runUntil(() -> outcome.get() != null, world.now() + 120 * SECOND);
    return outcome.get();
  }

  private void limitFreeSpace(long bytes, List<StoreNode> stores) {
    for (var store : stores) {
      var disk = store.machine().disk();
      disk.health().setCapacity(disk.usedBytes() + bytes);
    }
    advanceSeconds(3);
  }

  private void restoreCapacity() {
    cluster
        .stores()
        .forEach(store -> store.machine().disk().health().setCapacity(SimDiskHealth.CAPACITY));
    advanceSeconds(3);
  }

  @Test
  void almostFullDisksRejectPutsButAllowReadsAndDeletes() {
    limitFreeSpace(ALMOST, cluster.stores());
    assertThat(run(new RegisterCall.Put("new", "value"))).isEqualTo(new RegisterOutcome.Refused());
    assertThat(run(new RegisterCall.CompareAndSet("old", Optional.of("value"), "other")))
        .isEqualTo(new RegisterOutcome.Refused());
    assertThat(run(new RegisterCall.Get("old")))
        .isEqualTo(new RegisterOutcome.Read(Optional.of("value")));
    assertThat(run(new RegisterCall.Delete("old"))).isEqualTo(new RegisterOutcome.Done());
    assertThat(run(new RegisterCall.Get("old")))
        .isEqualTo(new RegisterOutcome.Read(Optional.empty()));

    restoreCapacity();
    assertThat(run(new RegisterCall.Put("new", "value"))).isEqualTo(new RegisterOutcome.Done());
  }

  @Test
  void fullDisksAllowOnlyReads() {
    limitFreeSpace(ALREADY, cluster.stores());
    assertThat(run(new RegisterCall.Delete("old"))).isEqualTo(new RegisterOutcome.Refused());
    assertThat(run(new RegisterCall.Get("old")))
        .isEqualTo(new RegisterOutcome.Read(Optional.of("value")));

    restoreCapacity();
    assertThat(run(new RegisterCall.Delete("old"))).isEqualTo(new RegisterOutcome.Done());
  }

  @Test
  void aFullFollowerStopsAppendingAndCatchesUpOnceItHasSpace() {
    var full = followers().getFirst();
    limitFreeSpace(ALREADY, List.of(full));
    long before = full.machine().disk().usedBytes();
    for (int i = 0; i < 40; i++) {
      assertThat(run(new RegisterCall.Put("key" + i, "x".repeat(4096))))
          .isEqualTo(new RegisterOutcome.Done());
    }
    assertThat(full.machine().disk().usedBytes() - before).isLessThan(40 * 4096);

    restoreCapacity();
    world.runUntil(cluster.monitor()::isConverged, world.now() + 60 * SECOND);
    assertThat(cluster.monitor().isConverged()).as(cluster.monitor().convergenceProblem()).isTrue();
  }

  @Test
  void theLeaderRejectsWritesIfNoQuorumHasSpace() {
    limitFreeSpace(ALREADY, followers());
    assertThat(run(new RegisterCall.Put("new", "value"))).isEqualTo(new RegisterOutcome.Refused());
    assertThat(run(new RegisterCall.Get("old")))
        .isEqualTo(new RegisterOutcome.Read(Optional.of("value")));

    restoreCapacity();
    assertThat(run(new RegisterCall.Put("new", "value"))).isEqualTo(new RegisterOutcome.Done());
  }

  private List<StoreNode> followers() {
    return cluster.stores().stream()
        .filter(node -> Objects.requireNonNull(node.store()).leaderCount() == 0)
        .toList();
  }
}
