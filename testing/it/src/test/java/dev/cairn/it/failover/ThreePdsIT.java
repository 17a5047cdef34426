package dev.cairn.it.failover;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.load.RegisterLoad;
import dev.cairn.it.load.TimestampLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Repeatedly kills or pauses the leader of three PDs, under load. The full tier has one round of
/// each fault, with one store.
@Tag("seeded")
final class ThreePdsIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(TestSize.of(1, 3)).pds(3).inProcess(RealCluster::stores));

  private static final int ROUNDS = TestSize.of(1, 3);

  /// Generous, and no bound in the full tier, which shares the machine. The actual outage is
  /// reported.
  private static final Duration TSO_RECOVERY_TIMEOUT =
      TestSize.IS_SOAK ? Duration.ofSeconds(20) : RealCluster.DEADLINE;

  @Test
  void timestampsIncreaseAndWritesContinueWhenTheLeaderDies(TestReporter reporter) {
    var outages = failLeader(leader -> leader.process().kill(), ROUNDS, Duration.ZERO);
    reporter.publishEntry("outages", outages.toString());
  }

  @Test
  void aPausedLeaderReturnsNoStaleTimestampAfterResuming(TestReporter reporter) {
    var outages = failLeader(leader -> leader.process().pause(), ROUNDS, Duration.ZERO);
    reporter.publishEntry("outages", outages.toString());
  }

  /// Pauses for longer than any timeout of PD or its clients.
  @Tag("soak")
  @Test
  void aLeaderPausedForAMinuteReturnsNoStaleTimestamp(TestReporter reporter) {
    var outages = failLeader(leader -> leader.process().pause(), 1, Duration.ofMinutes(1));
    reporter.publishEntry("outages", outages.toString());
  }

  /// Injects the fault into the leader in each round. Returns the TSO outages in milliseconds.
  private static List<Long> failLeader(Consumer<Member> fault, int rounds, Duration faultDuration) {
    var cluster = CLUSTER.cluster();
    cluster.start();
    var outages = new ArrayList<Long>();
    try (var client = cluster.client();
        var load = new RegisterLoad(client.raw(), "pds-" + System.nanoTime(), 4, 2);
        var timestamps = new TimestampLoad(cluster)) {
      load.start();
      // Without a timestamp from before the fault, no later one could be stale.
      timestamps.awaitMore(TimestampLoad.TIMESTAMPS, 1);
      load.awaitMore(RegisterLoad.WRITES, 1);
      for (int round = 0; round < rounds; round++) {
        var regions = RealCluster.retrying("the Regions", cluster.pdView()::regions).size();
        var leader = cluster.awaitPdLeader();
        fault.accept(leader);
        long faultNanos = System.nanoTime();
        timestamps
            .awaiting("timestamps without " + leader.name())
            .atMost(TSO_RECOVERY_TIMEOUT)
            .until(() -> timestamps.hasProgressedSince(faultNanos));
        outages.add(Duration.ofNanos(System.nanoTime() - faultNanos).toMillis());
        load.awaiting("writes during the fault").until(() -> load.hasProgressedSince(faultNanos));
        // A new leader serves timestamps before anything else.
        RealCluster.awaiting("all Regions, known to the new leader")
            .until(() -> cluster.pdView().regions().size() >= regions);
        RealCluster.awaiting("the end of the fault")
            .atMost(faultDuration.plusSeconds(30))
            .until(() -> System.nanoTime() - faultNanos >= faultDuration.toNanos());
        if (leader.process().isAlive()) {
          leader.process().resume();
        }
        cluster.start();
        // The next round needs this member for its quorum.
        cluster.awaitReady(leader);
        // By then the old leader has been asked too.
        timestamps.awaitMore(TimestampLoad.TIMESTAMPS, 2);
        timestamps.check();
      }
      load.stop();
      load.checkAll(client.raw());
    }
    return outages;
  }
}
