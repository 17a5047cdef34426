package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SafePointReplicationTest {
  private static void advanceSafePoint(StoreCluster cluster, long safePoint) {
    var gc =
        new WriteCommand.CollectGarbage(
            GcSafePoints.of(safePoint), new WriteCommand.Mutate(List.of()));
    until(() ->
        cluster.write(cluster.leaderStore().orElseThrow(), gc) instanceof WriteOutcome.Applied);
  }

  @Test
  void followersLearnItFromSnapshotsAndTheLogAndKeepItOverARestart(@TempDir Path root)
      throws IOException {
    try (var cluster = new StoreCluster(root)) {
      cluster.start(1);
      until(() -> cluster.leaderStore().isPresent());
      advanceSafePoint(cluster, 10);
      ClusterSetup.growToThree(cluster);
      until(() -> cluster.store(3).safePoints().get().clusterWide() == 10);
      advanceSafePoint(cluster, 20);
      until(() -> cluster.store(3).safePoints().get().clusterWide() == 20);
      cluster.stop(3);
      cluster.start(3);
      assertThat(cluster.store(3).safePoints().get()).isEqualTo(GcSafePoints.of(20));
    }
  }
}
