package dev.cairn.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.PrivateKeysLoad;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Gracefully restarts all stores and PDs, one at a time. The official client must see no errors.
final class RollingRestartIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3).pds(3).inProcess(RollingRestartIT::withoutSignals));

  private static final int USERS = 6;
  private static final int CALLS_BETWEEN = 300;

  /// The last PD and the first store stay processes, and get SIGTERM.
  private static List<Member> withoutSignals(RealCluster cluster) {
    return Stream.concat(cluster.pds().stream().limit(2), cluster.stores().stream().skip(1))
        .toList();
  }

  @Test
  void clientsSeeNoErrors(TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    try (var client = OfficialClient.connect(cluster.pdAddresses())) {
      var users =
          IntStream.range(0, USERS)
              .mapToObj(user -> PrivateKeysLoad.start(client.raw(), user))
              .toList();
      try {
        awaitCalls(users);
        for (var member : cluster.members()) {
          member.process().stop(RealCluster.DEADLINE);
          cluster.start();
          // The documented rolling restart procedure.
          cluster.awaitReady(member);
          awaitCalls(users);
        }
      } finally {
        users.forEach(PrivateKeysLoad::close);
      }
      assertThat(users).flatMap(PrivateKeysLoad::errors).isEmpty();
      reporter.publishEntry("calls without an error", "" + done(users));
    }
  }

  private static long done(List<PrivateKeysLoad> users) {
    return users.stream().mapToLong(PrivateKeysLoad::completedCalls).sum();
  }

  /// Also returns after an error, because a failed workload may have stopped.
  private static void awaitCalls(List<PrivateKeysLoad> users) {
    long enough = done(users) + CALLS_BETWEEN;
    RealCluster.awaiting(CALLS_BETWEEN + " more calls")
        .until(() ->
            done(users) >= enough || users.stream().anyMatch(user -> !user.errors().isEmpty()));
  }
}
