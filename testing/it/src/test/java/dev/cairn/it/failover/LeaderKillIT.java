package dev.cairn.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.LoadThrottle;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.Replica;
import dev.cairn.it.load.RegisterLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kills the leader's store with SIGKILL under load, twice.
@Tag("smoke")
final class LeaderKillIT {
  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  /// Leaves room for a pause and the second election that it causes. The actual outage is reported.
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(20);

  /// The bound without a pause, which at least one round must keep.
  private static final Duration OUTAGE_MAX = Duration.ofSeconds(10);

  private static final List<Duration> OUTAGES = new ArrayList<>();

  @AfterAll
  static void anUndisturbedFailoverIsShort() {
    assertThat(OUTAGES).anyMatch(outage -> outage.compareTo(OUTAGE_MAX) < 0);
  }

  @RepeatedTest(2)
  void nothingIsLostOrStaleAndWritesResume(RepetitionInfo repetition, TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    cluster.awaitReplicated();
    try (var client = OfficialClient.connectWithShortTimeout(cluster.pd().address());
        var load =
            new RegisterLoad(client.raw(), "round-" + repetition.getCurrentRepetition(), 6, 3)) {
      load.start();
      LoadThrottle.atFullSpeed(() ->
          load.awaitMore(RegisterLoad.WRITES, 501));
      var leader = cluster.awaitLeader(ByteString.EMPTY);
      LoadThrottle.atFullSpeed(() -> {
        load.awaitMore(RegisterLoad.WRITES, 21);
        leader.process().kill();
      });
      long killed = System.nanoTime();
      load.awaiting("every writer writes again")
          .atMost(RECOVERY_TIMEOUT)
          .until(() -> load.hasProgressedSince(killed));
      var outage = Duration.ofNanos(System.nanoTime() - killed);
      OUTAGES.add(outage);
      load.check();

      leader.process().start();
      cluster.awaitReplicated();
      long restarted = System.nanoTime();
      load.awaiting("every writer writes with the killed store back")
          .until(() -> load.hasProgressedSince(restarted));
      load.stop();
      load.checkAll(client.raw());
      reporter.publishEntry(
          "outage", outage.toMillis() + " ms after " + leader.name() + " died; " + load);
      awaitEqualReplicas(cluster);
    }
  }

  /// The killed store has caught up when all checksums match.
  private static void awaitEqualReplicas(RealCluster cluster) {
    RealCluster.awaiting("the same data on all replicas")
        .untilAsserted(() -> {
          var sums = cluster.replicas(ByteString.EMPTY).stream().map(Replica::checksum).toList();
          assertThat(sums).hasSize(3).allMatch(sum -> !sum.hasRegionError());
          assertThat(sums).allMatch(sum -> sum.equals(sums.getFirst()));
        });
  }
}
