package dev.cairn.it.upgrade;

import dev.cairn.it.cluster.ClusterExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// [ShortRollingUpgradeIT] from release 0.3, the last without write fences.
@Tag("soak")
final class RollingUpgradeWithoutFencesIT {
  private static final ReleasedBuild RELEASE = ReleasedBuild.RELEASE_0_3;

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      Upgrader.releasedCluster(RELEASE, ShortRollingUpgradeIT.STORE_SETTINGS);

  @Test
  void fencesNeedTheUpgradeOfEveryServer(TestReporter reporter) {
    ShortRollingUpgradeIT.upgrade(new Upgrader(RELEASE, CLUSTER.cluster()), reporter);
  }
}
