package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client and a cluster that requires TLS with client certificates.
@Tag("full")
final class ClientTlsIT {
  private static final String HOST = "127.0.0.1:";
  private static final String PD = HOST + FreePorts.next();
  private static final String STATUS = HOST + FreePorts.next();
  private static final List<CairnProcess> PROCESSES = new ArrayList<>();

  @TempDir private static Path home;
  private static Openssl openssl;

  @BeforeAll
  static void start() {
    openssl = new Openssl(home);
    openssl.issue("server", "cairn");
    openssl.issue("client", "application");
    start("pd", "cacert-path", "--client-urls", "https://" + PD);
    start(
        "store", "ca-path", "--pd", PD, "--addr", HOST + FreePorts.next(), "--status-addr", STATUS);
    try (var client = trusting(home).connect()) {

      client.raw().get("a");
    }
  }

  private static void start(String name, String authoritySetting, String... arguments) {
    PROCESSES.add(server(home, name, authoritySetting, arguments));
    PROCESSES.getLast().start();
  }

  /// A server with the certificate `server` in `home`, not started yet.
  static CairnProcess server(Path home, String name, String authoritySetting, String... arguments) {
    var line = new ArrayList<>(List.of(name, "--data-dir", home.resolve(name).toString()));
    line.addAll(List.of(arguments));
    Map.of(authoritySetting, "ca.pem", "cert-path", "server.pem", "key-path", "server.key")
        .forEach((setting, file) ->
            line.addAll(List.of("--set", "security." + setting + "=" + home.resolve(file))));
    return new CairnProcess(name, home.resolve(name + ".log"), line);
  }

  @AfterAll
  static void stop() {
    PROCESSES.reversed().forEach(CairnProcess::close);
  }

  private static CairnClientBuilder trusting(Path authority) {
    return CairnClients.patient(PD)
        .tls(authority.resolve("ca.pem"), home.resolve("client.pem"), home.resolve("client.key"));
  }

  private static void assertRefused(CairnClientBuilder builder, String cause) {
    Leaks.assertNoneAfter(() ->
        assertThat(CairnClients.connectFailure(builder))
            .hasMessageContaining(PD)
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
    try (var status =
            new Http(openssl.sslContext("client"), RealCluster.DEADLINE, RealCluster.DEADLINE);
        var client = trusting(home).connect()) {
      client.raw().put("idle", "1");
      awaitClientConnections(status, 1);
      openssl.issue("client", "application");
      awaitClientConnections(status, 0);
      assertThat(client.raw().get("idle")).contains("1");
    }
  }

  private static void awaitClientConnections(Http status, int count) {
    RealCluster.awaiting("the store's client connections")
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(status.send("GET", "https://" + STATUS + "/metrics", "").body().lines())
                .filteredOn(line -> line.startsWith("cairn_connections{"))
                .contains("cairn_connections{kind=\"client\"} " + count + ".0"));
  }

  @Test
  void plaintextClient() {
    assertRefused(CairnClient.builder(PD), "TLS");
  }

  @Test
  void clientWithoutACertificate() {
    assertRefused(CairnClient.builder(PD).tls(home.resolve("ca.pem")), "(?i)certificate");
  }

  @Test
  void clientThatTrustsAnotherAuthority(@TempDir Path other) {
    assertRefused(trusting(new Openssl(other).dir()), "(?i)certifica|signature|trust");
  }
}
