package dev.cairn.it.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.PrivateKeysLoad;
import java.util.stream.IntStream;
import kvproto.metapb.Peer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Moves the only replica of a Region between two stores. No call may fail or return a wrong
/// result.
final class OneReplicaIT {
  private static final int USERS = 4;
  private static final int MOVES = 3;

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(2)
              .replicas(1)
              .pdSettings(
                  "schedule.region-schedule-limit=0", "schedule.hot-region-schedule-limit=0")
              .inProcess());

  @Test
  void theOnlyReplicaMovesUnderLoad() {
    var cluster = CLUSTER.cluster();
    try (var client = cluster.client();
        var load = new PrivateKeysLoad(client.raw(), IntStream.range(0, USERS))) {
      for (int i = 0; i < MOVES; i++) {
        moveToTheOtherStore(cluster);
        long before = load.progress().of(PrivateKeysLoad.CALLS);
        load.awaiting("clients make progress")
            .until(() -> load.progress().of(PrivateKeysLoad.CALLS) > before + USERS);
      }
      load.stop();
      load.check();
    }
  }

  private static void moveToTheOtherStore(RealCluster cluster) {
    var region = cluster.pdView().regions().getFirst();
    long from = region.getLeader().getStoreId();
    long to =
        cluster.stores().stream()
            .map(cluster::storeId)
            .filter(store -> store != from)
            .findFirst()
            .orElseThrow();
    var id = "" + region.getRegion().getId();
    Ctl.run(cluster, "operator", "add", "transfer-peer", id, "" + from, "" + to).assertSuccess();
    cluster.awaitSettled();
    assertThat(cluster.pdView().regions().getFirst().getRegion().getPeersList())
        .map(Peer::getStoreId)
        .containsExactly(to);
  }
}
