package dev.cairn.benchmarks.failover;

import dev.cairn.benchmarks.harness.CairnCluster;
import java.io.IOException;
import java.time.Duration;

/// Finds and places the leaders of a cluster with three stores.
final class Leaders {
  private static final int STORES = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final CairnCluster cluster;
  private final int regions;

  Leaders(CairnCluster cluster, int regions) {
    this.cluster = cluster;
    this.regions = regions;
  }

  /// The index of the store that [#spread] gives a Region, which is numbered in key order.
  static int storeOf(int region) {
    return region % STORES;
  }

  /// Waits for all servers, and gives each store the same number of leaders.
  void spread() throws IOException, InterruptedException {
    cluster.awaitFullyReady();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!requestTransfers()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the leaders did not move: " + cluster.query("regions"));
      }
      Thread.sleep(500);
    }
  }

  /// Returns true if all leaders are in place.
  private boolean requestTransfers() throws IOException {
    var all = cluster.regions();
    boolean isSpread = all.size() == regions;
    for (int i = 0; i < all.size(); i++) {
      long store = cluster.registration(cluster.stores().get(storeOf(i))).store().id();
      if (all.get(i).leader().storeId() != store) {
        isSpread = false;
        cluster.requestLeaderTransfer(all.get(i).id(), store);
      }
    }
    return isSpread;
  }
}
