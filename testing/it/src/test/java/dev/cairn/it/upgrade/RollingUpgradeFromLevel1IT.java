package dev.cairn.it.upgrade;

import dev.cairn.it.cluster.ClusterExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The rolling upgrade from release 0.1.
@Tag("soak")
final class RollingUpgradeFromLevel1IT extends RollingUpgradeScenario {
  private static final ReleasedBuild RELEASE = ReleasedBuild.RELEASE_0_1;

  @RegisterExtension static final ClusterExtension CLUSTER = Upgrader.releasedCluster(RELEASE);

  RollingUpgradeFromLevel1IT() {
    super(RELEASE, CLUSTER.cluster());
  }
}
