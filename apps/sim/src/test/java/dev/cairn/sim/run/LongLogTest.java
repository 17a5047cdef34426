package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.TestClusters;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.workload.SimRawClient;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests many Regions whose Raft logs are each below the compaction threshold, but are large
/// together.
@ExtendWith(QuietLogsExtension.class)
final class LongLogTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int REGIONS = 10;
  private static final int WRITES = 60;
  private static final int VALUE_CHARS = 3_000;
  private static final long WRITTEN = (long) REGIONS * WRITES * VALUE_CHARS;

  private final World world = new World();
  private SimulatedCluster cluster;

  @AfterEach
  void assertNoViolation() {
    var violation = cluster.violation();
    cluster.killAll();
    assertThat(violation).isNull();
  }

  @Test
  void logsAreCompactedOnceTheStoreLimitIsExceeded() {
    fill(256 << 10, WRITES);
    for (var store : cluster.stores()) {
      var log = Objects.requireNonNull(store.log());
      assertThat(log.diskBytes())
          .as("%s of %d", store.machine().name(), WRITTEN)
          .isLessThan(WRITTEN / 2);
    }
  }

  @Test
  void entriesThatNoPeerNeedsGoLongBeforeTheStoreLimit() {
    fill(512 << 10, 4);
    for (var store : cluster.stores()) {
      var log = Objects.requireNonNull(store.log());
      assertThat(log.groups().stream().mapToLong(log::sizeBytes).sum())
          .isLessThan(REGIONS * 2 * VALUE_CHARS);
    }
  }

  private void fill(int limit, int writes) {
    cluster =
        TestClusters.of(
            world,
            7,
            ConfigRecords.copy(
                ClusterTopology.withDefaults(3, REGIONS), Map.of("raftLogBytesMax", limit)));
    cluster.start();
    var machine = cluster.clients().getFirst();
    var process = machine.start(cluster::reportException);
    var client = new SimRawClient(cluster, machine, new SeededRandom(8));
    for (int region = 0; region < REGIONS; region++) {
      for (int i = 0; i < writes; i++) {
        var key = (char) ('a' + region) + "key";
        write(client, process, new RegisterCall.Put(key, "v".repeat(VALUE_CHARS)));
      }
    }
    world.runUntil(world.now() + 120 * SECOND);
  }

  private void write(SimRawClient client, SimProcess process, RegisterCall call) {
    var response = new AtomicReference<RegisterOutcome>();
    process.spawn("client", () -> response.set(client.run(call, false)));
    world.runUntil(() -> response.get() != null, world.now() + 60 * SECOND);
    assertThat(response.get()).isEqualTo(new RegisterOutcome.Done());
  }
}
