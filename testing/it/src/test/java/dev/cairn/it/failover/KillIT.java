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
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kills processes with SIGKILL under load, and restarts them: the leader's store, or all at once,
/// including PD.
final class KillIT {
  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  /// Leaves room for a pause and the second election that it causes. The actual outage is reported.
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(20);

  /// The bound without a pause, which at least one round must keep.
  private static final Duration OUTAGE_MAX = Duration.ofSeconds(10);

  private static final List<Duration> OUTAGES = new ArrayList<>();

  @AfterAll
  static void anUndisturbedFailoverIsShort() {
    // The soak tier runs only other tests.
    if (!OUTAGES.isEmpty()) {
      assertThat(OUTAGES).anyMatch(outage -> outage.compareTo(OUTAGE_MAX) < 0);
    }
  }

  @Tag("smoke")
  @RepeatedTest(2)
  void nothingIsLostOrStaleAndWritesResume(RepetitionInfo repetition, TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    cluster.awaitReplicated();
    try (var client = OfficialClient.connectWithShortTimeout(cluster.pd().address());
        var load =
            new RegisterLoad(client.raw(), "round-" + repetition.getCurrentRepetition(), 6, 3)) {
      load.start();
      LoadThrottle.atFullSpeed(() -> load.awaitMore(RegisterLoad.WRITES, 501));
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

  @Test
  void allAcknowledgedWritesSurviveAKillOfAllProcesses(TestReporter reporter) {
    killAndRestartAll("first", reporter);
  }

  @Tag("soak")
  @RepeatedTest(3)
  void theyAlsoSurviveRepeatedKills(RepetitionInfo repetition, TestReporter reporter) {
    killAndRestartAll("repeated-" + repetition.getCurrentRepetition(), reporter);
  }

  private static void killAndRestartAll(String name, TestReporter reporter) {
    var cluster = CLUSTER.cluster();

    RegisterLoad load;
    var timestampBefore = new AtomicLong();
    try (var client = OfficialClient.connectWithShortTimeout(cluster.pd().address());
        var running = new RegisterLoad(client.raw(), name, 8, 2)) {
      load = running;
      running.start();
      LoadThrottle.atFullSpeed(() -> {
        running.awaitMore(RegisterLoad.WRITES, 1_001);
        timestampBefore.set(client.timestamp());
        cluster.members().forEach(member -> member.process().sendKill());
      });
      cluster.members().forEach(member -> member.process().kill());
      running.stop();
    }
    reporter.publishEntry("before the kill", load.toString());

    awaitUnready(cluster);
    cluster.start();
    try (var client = cluster.client()) {
      assertThat(client.timestamp()).isGreaterThan(timestampBefore.get());
      load.checkAll(client.raw());
    }
  }

  /// A store that restarts before the others has no Region leaders and reports that it has not
  /// caught up.
  private static void awaitUnready(RealCluster cluster) {
    var early = cluster.stores().getFirst();
    cluster.pd().process().start();
    early.process().start();
    RealCluster.awaiting("the store is ready except for raft-peers-caught-up")
        .until(() -> early.status("/ready?exclude=raft-peers-caught-up") == 200);
    assertThat(early.status("/ready/raft-peers-caught-up")).isEqualTo(503);
    assertThat(early.status("/ready")).isEqualTo(503);
  }
}
