package dev.cairn.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.tools.fence.WriteFences;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The rolling upgrade from the latest release, under a light load. It holds whether or not this
/// build has a higher format level.
final class ShortRollingUpgradeIT {
  private static final ReleasedBuild RELEASE = ReleasedBuild.PREVIOUS;

  /// So that a released store does not take a busy machine for a slow disk.
  static final String[] STORE_SETTINGS = {"disk.slow-threshold=30s", "disk.hang-threshold=2m"};

  @RegisterExtension
  static final ClusterExtension CLUSTER = Upgrader.releasedCluster(RELEASE, STORE_SETTINGS);

  @Test
  void noAcknowledgedWriteIsLostInAnUpgradeWithADowngrade(TestReporter reporter) {
    upgrade(new Upgrader(RELEASE, CLUSTER.cluster()), reporter);
  }

  static void upgrade(Upgrader mixed, TestReporter reporter) {
    var cluster = mixed.cluster();
    var first = cluster.stores().getFirst();
    mixed.ctl("config set merge-schedule-limit 0");
    mixed.awaitActiveLevel(mixed.release().level());
    try (var load = UpgradeLoad.paced(cluster)) {
      load.awaitProgress();
      assertThat(mixed.increment()).isEqualTo(1);
      mixed.upgrade(first, load);
      for (var pd : cluster.pds()) {
        awaitFences(cluster);
        mixed.upgrade(pd, load);
      }
      assertThat(mixed.increment()).isEqualTo(2);

      // The release reads what this build has written, and alone keeps the level from rising.
      mixed.downgrade(first, load);
      cluster.stores().stream().skip(1).forEach(store -> mixed.upgrade(store, load));
      assertThat(mixed.increment()).isEqualTo(3);
      mixed.assertReleasedLevel();
      awaitFences(cluster);

      mixed.upgrade(first, load);
      mixed.awaitActiveLevel(FormatLevel.SUPPORTED);
      load.awaitProgress();
      assertThat(mixed.increment()).isEqualTo(4);
      awaitFences(cluster);
      load.stopAndCheck();
      load.verify(cluster);
      mixed.ctl("region --check");
      mixed.assertAllAlive();
      reporter.publishEntry("load", load.toString());
    }
  }

  private static void awaitFences(RealCluster cluster) {
    try (var connection = cluster.caller().connect(RealCluster.DEADLINE)) {
      new WriteFences(connection).awaitEnforced(RealCluster.DEADLINE);
    }
  }
}
