package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.ApiVersion;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(300)
final class ChildClusterTest {
  @Test
  void faultsAndErrorsCrossToTheChildWhichLeavesNothingBehind() {
    Path directory;
    try (var cluster =
        EmbeddedCluster.builder().apiVersion(ApiVersion.V2).separateProcess().start()) {
      directory = cluster.directory();
      assertThat(ProcessHandle.current().children()).hasSize(1);
      cluster.splitAt("b");
      assertThat(cluster.txnRegions().regionOf("a"))
          .isNotEqualTo(cluster.txnRegions().regionOf("b"));
      long killed = cluster.killLeader("a");
      assertThat(cluster.leaderOf("a")).isIn(cluster.storeIds()).isNotEqualTo(killed);
      assertThatThrownBy(() -> cluster.kill(999))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("no store 999");
      cluster.repair();
    }
    assertThat(directory).doesNotExist();
    assertThat(ProcessHandle.current().children()).isEmpty();
    assertThatThrownBy(
            EmbeddedCluster.builder().separateProcess().storeSetting("no.such", "1")::start)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no.such");
  }
}
