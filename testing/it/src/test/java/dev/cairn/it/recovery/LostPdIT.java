package dev.cairn.it.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.OfficialBank;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import kvproto.pdpb.AllocIDRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// PD's disk is lost under a bank load of the unmodified official client.
final class LostPdIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private final RealCluster cluster = CLUSTER.cluster();

  @Test
  void theClusterContinuesWithoutGivenIds() {
    try (var client = OfficialClient.connectTransactional(cluster.pd().address());
        var bank = new OfficialBank(client, List.of("a", "g", "n", "t"))) {
      split(client, "g", "n");
      bank.start();
      bank.awaitProgress();
      long snapshot = client.timestamp();
      var balances = bank.balances(snapshot);
      var header = cluster.pdView().header();
      var oldIds = regionAndPeerIds();
      long lastId = allocateId();
      bank.awaitProgress();
      long lastTimestamp = client.timestamp();

      cluster.pd().process().kill();
      cluster.pd().wipe();
      var restarted = cluster.stores().getFirst().process();
      restarted.kill();
      cluster.pd().process().start();
      restarted.start();
      RealCluster.awaiting("PD listens").until(() -> cluster.pd().status("/livez") == 200);
      assertThat(recover())
          .contains("running at", "starting at", "PD serves cluster " + header.getClusterId());

      assertThat(allocateId()).isGreaterThan(lastId);
      cluster.awaitServing(cluster.stores().getFirst(), RealCluster.DEADLINE);
      bank.awaitProgress();
      assertThat(
              cluster
                  .cairn("watch", "--from", "" + snapshot, "--until", "" + client.timestamp())
                  .output())
          .contains("PD was recovered");
      assertThat(client.timestamp()).isGreaterThan(lastTimestamp);
      assertThat(bank.balances(snapshot)).isEqualTo(balances);
      split(client, "c", "t");
      var newIds =
          RealCluster.awaiting("PD knows the new Regions")
              .until(
                  () -> regionAndPeerIds().stream().filter(id -> !oldIds.contains(id)).toList(),
                  ids -> ids.size() >= 8);
      assertThat(newIds).allMatch(id -> id > lastId);
      bank.awaitProgress();
      bank.stopAndCheck();
    }
  }

  private void split(OfficialClient client, String... keys) {
    client
        .session()
        .splitRegionAndScatter(Stream.of(keys).map(key -> key.getBytes(UTF_8)).toList());
    cluster.awaitReplicated();
  }

  private String recover() {
    var line = List.of("pd-recover", "--endpoints", "http://" + cluster.pd().address());
    return Command.cairn(line).checkedOutput();
  }

  private long allocateId() {
    var pd = cluster.pdView();
    return RealCluster.awaiting("PD allocates an id")
        .until(
            () -> pd.stub().allocID(AllocIDRequest.newBuilder().setHeader(pd.header()).build()),
            response -> response.getId() != 0)
        .getId();
  }

  private Set<Long> regionAndPeerIds() {
    var ids = new TreeSet<Long>();
    for (var found : cluster.pdView().regions()) {
      ids.add(found.getRegion().getId());
      found.getRegion().getPeersList().forEach(peer -> ids.add(peer.getId()));
    }
    return ids;
  }
}
