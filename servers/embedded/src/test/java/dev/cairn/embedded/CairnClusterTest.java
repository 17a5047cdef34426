package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.CairnClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

@CairnCluster(stores = 1, ttl = true, storeSettings = "storage.max-key-size = 1KiB")
final class CairnClusterTest {
  private static EmbeddedCluster shared;
  private static final List<Path> METHOD_DIRECTORIES = new ArrayList<>();

  @BeforeAll
  static void remember(EmbeddedCluster cluster) {
    shared = cluster;
  }

  @AfterAll
  static void clustersOfMethodsAreClosed() {
    METHOD_DIRECTORIES.forEach(directory -> assertThat(directory).doesNotExist());
  }

  @Test
  void theAttributesConfigureTheCluster(EmbeddedCluster cluster, CairnClient client) {
    assertThat(cluster.storeIds()).hasSize(1);
    client.raw().put("session", "open", Duration.ofHours(1));
    assertThat(client.raw().ttl("session")).isPresent();
    assertThatThrownBy(() -> client.raw().put("k".repeat(2_000), "v")).hasMessageContaining("1024");
    assertThatIllegalStateException().isThrownBy(cluster::txnRegions).withMessageContaining("TTL");
    assertThatIllegalStateException()
        .isThrownBy(() -> cluster.createKeyspace("shop"))
        .withMessageContaining("API V2");
  }

  /// The second repetition meets the fault of the first, unless the extension has repaired it.
  @RepeatedTest(2)
  void faultsAreRepairedAfterEachTest(EmbeddedCluster cluster) {
    assertThat(cluster).isSameAs(shared);
    assertThat(cluster.leaderOf("session")).isIn(cluster.storeIds());
    cluster.killLeader("session");
  }

  @Test
  @CairnCluster(stores = 1)
  void anAnnotatedMethodHasItsOwnCluster(EmbeddedCluster cluster, CairnClient client) {
    assertThat(cluster).isNotSameAs(shared);
    assertThat(client).isSameAs(cluster.client());
    METHOD_DIRECTORIES.add(cluster.directory());
  }

  @Test
  void aSettingWithoutAValueIsRejected() {
    assertThatThrownBy(
            () -> CairnClusterExtension.forEachSetting(new String[] {"log.level"}, (_, _) -> {}))
        .isInstanceOf(ExtensionConfigurationException.class)
        .hasMessageContaining("key=value, not \"log.level\"");
  }

  @Nested
  final class Inner {
    @Test
    void sharesTheClusterOfTheEnclosingClass(EmbeddedCluster cluster) {
      assertThat(cluster).isSameAs(shared);
    }
  }
}
