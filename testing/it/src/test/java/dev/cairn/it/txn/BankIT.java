package dev.cairn.it.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.OfficialBank;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Transactions of the unmodified official client while every store is killed in turn.
final class BankIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private static final List<String> REGIONS = List.of("a", "g", "n", "t");

  @Test
  void theTotalIsConstantWhileStoresAreKilled(TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    try (var client = OfficialClient.connectTransactional(cluster.pd().address())) {
      client
          .session()
          .splitRegionAndScatter(
              REGIONS.stream().skip(1).map(region -> region.getBytes(UTF_8)).toList());
      cluster.awaitReplicated();
      try (var bank = new OfficialBank(client, REGIONS)) {
        bank.start();
        bank.awaitProgress();
        for (var store : cluster.stores()) {
          store.process().kill();
          bank.awaitProgress();
          store.process().start();
          cluster.awaitServing(store, RealCluster.DEADLINE);
          bank.awaitProgress();
        }
        bank.stopAndCheck();
        reporter.publishEntry("bank", bank.toString());
      }
    }
  }
}
