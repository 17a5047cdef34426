package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.history.Call;
import dev.cairn.sim.history.Outcome;
import dev.cairn.sim.node.Mutation;
import dev.cairn.sim.node.Shape;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.workload.ClientSession;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests many Regions whose Raft logs are each below the compaction threshold, but together exceed
/// the store's limit of 256 KiB.
@ExtendWith(Quiet.class)
final class LongLogTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int REGIONS = 10;
  private static final int WRITES = 60;
  private static final int VALUE_CHARS = 3_000;
  private static final long WRITTEN = (long) REGIONS * WRITES * VALUE_CHARS;

  private final World world = new World();
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          new Trace(world::now, null),
          new Chance(7),
          Shape.ordinary(3, REGIONS).withRaftLogBytesMax(256 << 10),
          Mutation.NONE,
          1);

  @AfterEach
  void nothingBroke() {
    var violation = cluster.violation();
    cluster.switchOff();
    assertThat(violation).isNull();
  }

  @Test
  void theyDropThemOnceTheStoresLogIsTooLarge() {
    cluster.start();
    var machine = cluster.clients().getFirst();
    var process = machine.start(cluster::broke);
    var client = new ClientSession(cluster, machine, new Chance(8));
    for (int region = 0; region < REGIONS; region++) {
      for (int i = 0; i < WRITES; i++) {
        var key = (char) ('a' + region) + "key";
        write(client, process, new Call.Put(key, "v".repeat(VALUE_CHARS)));
      }
    }
    world.runUntil(world.now() + 120 * SECOND);
    for (var store : cluster.stores()) {
      var log = Objects.requireNonNull(store.log());
      assertThat(log.diskBytes())
          .as("%s of %d", store.machine().name(), WRITTEN)
          .isLessThan(WRITTEN / 2);
    }
  }

  private void write(ClientSession client, SimProcess process, Call call) {
    var answer = new AtomicReference<Outcome>();
    process.spawn("client", () -> answer.set(client.run(call, false)));
    world.runUntil(() -> answer.get() != null, world.now() + 60 * SECOND);
    assertThat(answer.get()).isEqualTo(new Outcome.Done());
  }
}
