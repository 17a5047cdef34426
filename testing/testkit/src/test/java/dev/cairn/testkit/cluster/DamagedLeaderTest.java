package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.store.command.ChangePeers.Kind;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.region.DataKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// PD may ask for the removal of a damaged follower before it has heard of the leader's damage.
final class DamagedLeaderTest {
  @Test
  void itRemovesNoVoterUntilItsFileIsIntactAgain(@TempDir Path root) throws IOException {
    try (var cluster = new StoreCluster(root)) {
      cluster.start(1);
      until(() -> cluster.leaderStore().isPresent());
      growToThree(cluster);
      var learner = new PeerChange(Kind.ADD_LEARNER, cluster.newId(), cluster.start(4));
      var follower = cluster.peerOn(3);
      var removal = List.of(new PeerChange(Kind.REMOVE, follower.id(), follower.store()));
      setCorruptRanges(cluster, List.of(DataKeys.encode(KeyRange.ALL)));

      // The leader handles commands in order, so the second shows that it has seen the first.
      until(() -> {
        cluster.sendCommand(removal);
        cluster.sendCommand(List.of(learner));
        return cluster.region().orElseThrow().peer(learner.peer()) != null;
      });
      assertThat(cluster.region().orElseThrow().peer(follower.id())).isNotNull();

      setCorruptRanges(cluster, List.of());
      until(() -> {
        if (cluster.leaderStore().orElse(0) == 3) {
          cluster.requestLeaderTransfer(1);
        }
        cluster.sendCommand(removal);
        return cluster.region().orElseThrow().peer(follower.id()) == null;
      });
      assertThat(cluster.failures()).isEmpty();
    }
  }

  private static void setCorruptRanges(StoreCluster cluster, List<KeyRange> ranges) {
    for (int number = 1; number <= 3; number++) {
      cluster.store(number).corruption().setFileRanges(ranges);
    }
  }
}
