package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@CairnCluster(stores = 1)
final class ClientCloseTest {
  @Test
  void anInterruptedThreadStillReleasesItsLocks(EmbeddedCluster cluster, CairnClient other) {
    try (var client =
            CairnClient.builder(cluster.pdAddresses()).lockTtl(Duration.ofMinutes(10)).connect();
        var txn = client.txn().beginPessimistic()) {
      txn.put("key", "cancelled");
      Thread.currentThread().interrupt();
    }
    assertThat(Thread.interrupted()).isTrue();

    other.txn().execute(txn -> txn.put("key", "next"));
    assertThat(other.txn().snapshot().get("key")).contains("next");
  }

  @Test
  void clientsShareTheirNetworkThreadsAndCloseSeparately(EmbeddedCluster cluster) {
    try (var survivor = CairnClient.connect(cluster.pdAddresses())) {
      long threads = networkThreads();
      var clients =
          Stream.generate(() -> CairnClient.connect(cluster.pdAddresses())).limit(8).toList();
      clients.forEach(client -> client.raw().put("shared", "1"));
      assertThat(networkThreads()).isPositive().isLessThanOrEqualTo(threads);

      clients.forEach(CairnClient::close);
      assertThat(survivor.raw().get("shared")).contains("1");
    }
  }

  private static long networkThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("cairn-client-io"))
        .count();
  }
}
