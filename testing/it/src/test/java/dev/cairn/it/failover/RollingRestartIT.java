package dev.cairn.it.failover;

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
    try (var client = OfficialClient.connect(cluster.pdAddresses());
        var load = new PrivateKeysLoad(client.raw(), IntStream.range(0, USERS))) {
      load.awaitMore(PrivateKeysLoad.CALLS, CALLS_BETWEEN);
      for (var member : cluster.members()) {
        member.process().stop(RealCluster.DEADLINE);
        cluster.start();
        // The documented rolling restart procedure.
        cluster.awaitReady(member);
        load.awaitMore(PrivateKeysLoad.CALLS, CALLS_BETWEEN);
      }
      load.stop();
      load.check();
      reporter.publishEntry("load", load.toString());
    }
  }
}
