package dev.cairn.it.failover;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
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

/// Repeatedly kills or pauses the leader of three PDs, under load.
@Tag("soak")
final class ThreePdsIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(3).pds(3).inProcess(RealCluster::stores));

  private static final int ROUNDS = 3;

  /// Generous; the actual outage is reported.
  private static final Duration TSO_RECOVERY_TIMEOUT = Duration.ofSeconds(20);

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
      for (int round = 0; round < rounds; round++) {
        var regions = RealCluster.retrying("the Regions", cluster.pdView()::regions).size();
        var leader = cluster.awaitPdLeader();
        fault.accept(leader);
        long faultNanos = System.nanoTime();
        timestamps.awaiting("timestamps without " + leader.name())
            .atMost(TSO_RECOVERY_TIMEOUT)
            .until(() -> timestamps.hasProgressedSince(faultNanos));
        outages.add(Duration.ofNanos(System.nanoTime() - faultNanos).toMillis());
        load.awaiting("writes during the fault")
            .until(() -> load.hasProgressedSince(faultNanos));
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
        timestamps.check();
      }
      load.stop();
      load.checkAll(client.raw());
    }
    return outages;
  }
}
