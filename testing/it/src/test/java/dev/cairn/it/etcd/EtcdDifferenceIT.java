package dev.cairn.it.etcd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.Etcd;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/// Differential test of PD's etcd API against the installed etcd.
@Tag("seeded")
final class EtcdDifferenceIT {
  private static final int REQUESTS =
      Integer.getInteger("it.etcd.questions", TestSize.of(1_000, 3_000));

  @Test
  void theSameRequestsGetTheSameResponses(TestReporter reporter) throws InterruptedException {
    assumeTrue(
        ExternalProgram.isInstalled("etcd"),
        "etcd is not installed, so there is nothing to compare with: apt-get install etcd-server");
    long seed = Long.getLong("it.seed", System.nanoTime());
    reporter.publishEntry("seed (repeat with -Dit.seed=…)", Long.toString(seed));
    try (var cluster = RealCluster.withStores(0).start();
        var etcd = new Etcd()) {
      var pd = cluster.channels().to(cluster.pdAddresses());
      new EtcdComparison(etcd.channel(), pd, seed).run(REQUESTS);
    }
  }
}
