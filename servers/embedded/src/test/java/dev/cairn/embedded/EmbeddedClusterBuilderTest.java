package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.cairn.rpc.placement.PdClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedClusterBuilderTest {
  @Test
  void invalidSettingsAreRejectedByName() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EmbeddedCluster.builder().stores(0))
        .withMessageContaining("from 1 to 16");
    assertRejected(
        EmbeddedCluster.builder().storeSetting("raftstore.no-such-key", "1"),
        "raftstore.no-such-key");
    assertRejected(
        EmbeddedCluster.builder().storeSetting("disk.hang-threshold", "soon"),
        "disk.hang-threshold");
    assertRejected(
        EmbeddedCluster.builder().storeSetting("server.addr", "127.0.0.1:0"),
        "server.addr cannot be set");
    assertRejected(
        EmbeddedCluster.builder().pdSetting("replication.max-replicas", "0"), "max-replicas");
    assertRejected(EmbeddedCluster.builder().pdSetting("data-dir", "pd"), "data-dir cannot be set");
  }

  @Test
  @Tag("full")
  void aGivenDirectoryKeepsTheDataAndTheFreePorts(@TempDir Path directory) {
    var builder = EmbeddedCluster.builder().directory(directory);
    List<Long> stores;
    List<String> addresses;
    try (var first = builder.start()) {
      first.client().raw().put("key", "value");
      stores = first.storeIds();
      addresses = addresses(first);
    }

    try (var second = builder.start()) {
      assertThat(second.storeIds()).isEqualTo(stores);
      assertThat(addresses(second)).containsAnyElementsOf(addresses);
      assertThat(second.client().raw().get("key")).contains("value");
    }
    assertRejected(builder.stores(1), "more stores than 1");
  }

  private static List<String> addresses(EmbeddedCluster cluster) {
    return PdClient.await(cluster.host().call(RunningCluster::pd).stores(false)).stream()
        .map(store -> store.getAddress())
        .toList();
  }

  private static void assertRejected(EmbeddedClusterBuilder builder, String message) {
    assertThatIllegalArgumentException().isThrownBy(builder::start).withMessageContaining(message);
  }
}
