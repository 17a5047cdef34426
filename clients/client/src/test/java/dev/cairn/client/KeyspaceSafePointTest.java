package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.testing.FakePd;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Snapshots in a keyspace work with a PD that does not serve `GetGCState`.
final class KeyspaceSafePointTest {
  @RegisterExtension final FakeCluster cluster = new FakeCluster();

  @Test
  void theClustersSafePointIsUsed() {
    try (var connection =
        ClusterConnection.connect(List.of(cluster.pd.address()), Duration.ofSeconds(20), 1)) {
      assertThat(Keyspace.safePoint(connection.pd(), 1).join()).isEqualTo(FakePd.GC_SAFE_POINT);
    }
  }
}
