package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The client and a cluster that requires TLS with client certificates.
@Tag("full")
final class ClientTlsIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(1).tls("client"));

  private final RealCluster cluster = CLUSTER.cluster();
  private final Path home = cluster.home();
  private final String pd = cluster.pdAddresses();

  /// The tests count connections.
  @BeforeEach
  void closeTheChannelsOfTheCluster() {
    cluster.members().forEach(member -> cluster.channels().forget(member.address()));
  }

  private CairnClientBuilder trusting(Path authority) {
    return CairnClients.patient(pd)
        .tls(authority.resolve("ca.pem"), home.resolve("client.pem"), home.resolve("client.key"));
  }

  private void assertRefused(CairnClientBuilder builder, String cause) {
    Leaks.assertNoneAfter(() ->
        assertThat(CairnClients.connectFailure(builder))
            .hasMessageContaining(pd)
            .hasMessageFindingMatch(cause));
  }

  @Test
  void readsAndWrites() {
    Leaks.assertNoneAfter(() -> {
      try (var client = trusting(home).connect()) {
        client.raw().put("raw", "1");
        client.txn().execute(txn -> txn.put("txn", "2"));
        assertThat(client.raw().get("raw")).contains("1");
        assertThat(client.txn().snapshot().get("txn")).contains("2");
      }
    });
  }

  /// Otherwise the revocation of its old key would make the store warn that it needs a new one.
  @Test
  void anIdleClientClosesTheConnectionOfItsOldCertificate() {
    try (var status = cluster.as("client").http(RealCluster.DEADLINE);
        var client = trusting(home).connect()) {
      client.raw().put("idle", "1");
      awaitClientConnections(status, 1);
      cluster.authority().issue("client", "client");
      awaitClientConnections(status, 0);
      assertThat(client.raw().get("idle")).contains("1");
    }
  }

  private void awaitClientConnections(Http status, int count) {
    RealCluster.awaiting("the store's client connections")
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(
                    status
                        .send(
                            "GET",
                            "https://" + cluster.stores().getFirst().statusAddress() + "/metrics",
                            "")
                        .body()
                        .lines())
                .filteredOn(line -> line.startsWith("cairn_connections{"))
                .contains("cairn_connections{kind=\"client\"} " + count + ".0"));
  }

  @Test
  void plaintextClient() {
    assertRefused(CairnClient.builder(pd), "TLS");
  }

  @Test
  void clientWithoutACertificate() {
    assertRefused(CairnClient.builder(pd).tls(home.resolve("ca.pem")), "(?i)certificate");
  }

  @Test
  void clientThatTrustsAnotherAuthority(@TempDir Path other) {
    assertRefused(trusting(new Openssl(other).dir()), "(?i)certifica|signature|trust");
  }
}
