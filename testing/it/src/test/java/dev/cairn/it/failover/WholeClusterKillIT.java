package dev.cairn.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.LoadThrottle;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.RegisterLoad;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kills all processes, including PD, at once with SIGKILL under load, and restarts them.
final class WholeClusterKillIT {
  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  @Test
  void allAcknowledgedWritesSurvive(TestReporter reporter) {
    killAndRestart("first", reporter);
  }

  @Tag("soak")
  @RepeatedTest(3)
  void theyAlsoSurviveRepeatedKills(RepetitionInfo repetition, TestReporter reporter) {
    killAndRestart("round-" + repetition.getCurrentRepetition(), reporter);
  }

  private static void killAndRestart(String name, TestReporter reporter) {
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
