package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.cluster.RegionInfo;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What PD learns from Regions that hibernate.
@ExtendWith(QuietLogsExtension.class)
final class HibernatedHeartbeatsTest {
  @AutoClose private final IdleCluster cluster = new IdleCluster();

  HibernatedHeartbeatsTest() {
    cluster.until("all Regions hibernate", this::allHibernate);
  }

  private boolean allHibernate() {
    return cluster.sim.stores().stream().allMatch(node -> node.store().hibernatedCount() == 3);
  }

  @Test
  void silentPeersAreNotReportedAsDown() {
    for (int second = 0; second < 40; second++) {
      cluster.run(1);
      assertThat(allHibernate()).isTrue();
      assertThat(cluster.regions()).flatMap(RegionInfo::downPeers).isEmpty();
    }
  }
}
