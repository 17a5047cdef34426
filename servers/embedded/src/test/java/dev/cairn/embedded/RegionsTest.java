package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class RegionsTest {
  @Test
  @CairnCluster(stores = 1)
  void rawAndTransactionalKeysAreSplitInTheirOwnEncoding(EmbeddedCluster cluster) {
    // The encodings differ after eight bytes.
    cluster.splitAt("account-0500");
    cluster.rawRegions().splitAt("sessions-0500");

    assertStartsARegion(cluster.txnRegions(), "account-");
    assertStartsARegion(cluster.rawRegions(), "sessions-");
    assertThat(cluster.rawRegions().regionOf("account-0500"))
        .isEqualTo(cluster.rawRegions().regionOf("account-0499"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cluster.splitAt(""))
        .withMessageContaining("empty key");
  }

  @Test
  @CairnCluster(apiVersion = ApiVersion.V2)
  void keyspacesHaveTheirOwnDataAndRegions(EmbeddedCluster cluster, CairnClient client) {
    cluster.createKeyspace("shop");
    cluster.rawRegions("shop").splitAt("item-0500");

    assertStartsARegion(cluster.rawRegions("shop"), "item-");
    assertThat(
            List.of(
                cluster.rawRegions(),
                cluster.txnRegions(),
                cluster.rawRegions("shop"),
                cluster.txnRegions("shop")))
        .extracting(regions -> regions.regionOf("item-0500"))
        .doesNotHaveDuplicates();
    try (var shop = CairnClient.builder(cluster.pdAddresses()).keyspace("shop").connect()) {
      shop.txn().execute(txn -> txn.put("item", "1"));
      cluster.txnRegions("shop").killLeader("item");
      assertThat(shop.txn().snapshot().get("item")).contains("1");
      assertThat(client.txn().snapshot().get("item")).isEmpty();
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cluster.createKeyspace("shop"))
        .withMessageContaining("exists");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cluster.rawRegions("absent"))
        .withMessageContaining("'absent'");
  }

  private static void assertStartsARegion(Regions regions, String prefix) {
    assertThat(regions.regionOf(prefix + "0500"))
        .isEqualTo(regions.regionOf(prefix + "0501"))
        .isNotEqualTo(regions.regionOf(prefix + "0499"));
  }
}
