package dev.cairn.it.upgrade;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.it.cluster.ClusterExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The rolling upgrade from 78ff326.
@Tag("soak")
final class RollingUpgradeFromLevel1IT extends RollingUpgradeScenario {
  private static final ReleasedBuild RELEASE = new ReleasedBuild("78ff326", FormatLevel.LEVEL_1);

  @RegisterExtension
  static final ClusterExtension CLUSTER = new ClusterExtension(() -> releasedCluster(RELEASE));

  RollingUpgradeFromLevel1IT() {
    super(RELEASE, CLUSTER.cluster());
  }
}
