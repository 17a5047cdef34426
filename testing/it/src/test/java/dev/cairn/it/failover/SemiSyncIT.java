package dev.cairn.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Two stores in one zone and a third in another, with semi-sync replication over limited links.
final class SemiSyncIT {
  private static final String FALLBACKS = "cairn_semi_sync_fallback_regions";
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .stableLeaders()
              .storeSettings(
                  "replication.mode=semi-sync",
                  "replication.semi-sync-timeout=4s",
                  "replication.max-bandwidth=2MiB",
                  "raft-engine.memory-limit=1MiB")
              .storeFlags(name -> List.of("--labels", name.equals("store-3") ? "zone=b" : "zone=a"))
              .inProcess());

  private static void awaitNoFallback() {
    RealCluster.awaiting("no Region in fallback")
        .until(() ->
            CLUSTER.cluster().stores().stream()
                .allMatch(store ->
                    store.metric(FALLBACKS) == 0 && store.status("/ready/semi-sync") == 200));
  }

  @Test
  void withoutTheSecondZoneAWriteSucceedsOnlyInFallbackWhichEndsAfterCatchUp() {
    var cluster = CLUSTER.cluster();
    awaitNoFallback();
    cluster.stores().getLast().process().kill();
    var leader = cluster.awaitLeader(com.google.protobuf.ByteString.copyFrom(KEY.toByteArray()));
    try (var client = cluster.client()) {
      client.raw().put(KEY, KEY);
      assertThat(leader.metric(FALLBACKS)).isEqualTo(1);
      // More than the entry cache holds, so that catch-up reads the log from the disk.
      for (int i = 0; i < 50; i++) {
        client.raw().put(KEY, ByteString.copyFrom(new byte[100_000]));
      }
    }
    RealCluster.awaiting("readiness shows the fallback")
        .until(() -> leader.status("/ready/semi-sync") == 503);
    assertThat(leader.process().output()).contains("falls back to a plain majority");

    cluster.start();
    awaitNoFallback();
  }
}
