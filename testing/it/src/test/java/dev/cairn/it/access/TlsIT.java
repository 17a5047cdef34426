package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Tests a TLS-only cluster that requires client certificates with an allowed common name, using
/// the official client, the `cairn` CLI and openssl.
final class TlsIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private static final String ALLOWED_NAMES = "security.cert-allowed-cn=member,tidb";

  /// PD is a process, because a test reads what it logs about a request.
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .tls("tidb", "stranger")
              .settings(ALLOWED_NAMES)
              .inProcess(RealCluster::stores));

  private final RealCluster cluster = CLUSTER.cluster();
  private final Openssl openssl = cluster.authority();
  private final String pd = cluster.pdAddresses();
  private final List<String> stores = cluster.stores().stream().map(Member::address).toList();

  /// Starts a server that is not part of the cluster.
  private CairnProcess start(String name, String certificate, List<String> arguments) {
    var line = new ArrayList<>(arguments);
    line.addAll(List.of("--data-dir", openssl.file(name), "--set", ALLOWED_NAMES));
    line.addAll(openssl.serverFlags(arguments.getFirst(), certificate));
    var server = new CairnProcess(name, cluster.home().resolve(name + ".log"), line);
    server.start();
    return server;
  }

  private OfficialClient client(String name) {
    return OfficialClient.connectTls(
        pd, openssl.file("ca.pem"), openssl.file(name + ".pem"), openssl.file(name + ".key"));
  }

  @Test
  void theOfficialClientReadsAndWrites() {
    try (var client = client("tidb")) {
      client.raw().put(KEY, ByteString.copyFromUtf8("secret"));
      assertThat(client.raw().get(KEY)).hasValue(ByteString.copyFromUtf8("secret"));
    }
  }

  @Test
  void opensslTrustsEveryPort() {
    var certificate = "-cert tidb.pem -key tidb.key";
    for (String address : List.of(pd, stores.getFirst())) {
      assertThat(openssl.connect(address, certificate))
          .contains("Verify return code: 0 (ok)")
          .contains("ALPN protocol: h2");
    }
    assertThat(openssl.connect(cluster.stores().getFirst().statusAddress(), ""))
        .contains("Verify return code: 0 (ok)");
  }

  @Test
  void plaintextAndDisallowedClientsAreRejected() {
    assertThatThrownBy(
            () -> {
              try (var unknownPeer = client("stranger")) {
                unknownPeer.raw().get(KEY);
              }
            })
        .isInstanceOf(RuntimeException.class);
    assertThatThrownBy(
            () -> {
              try (var plain = OfficialClient.connectWithShortTimeout(pd)) {
                plain.raw().get(KEY);
              }
            })
        .isInstanceOf(RuntimeException.class);
  }

  @Test
  void aServerWhoseCertificateIsRefusedExitsInsteadOfWaiting() {
    var storeLine = new ArrayList<>(List.of("store", "--pd", pd, "--set", "pd.call-timeout=2s"));
    storeLine.addAll(List.of("--addr", "127.0.0.1:0", "--status-addr", "127.0.0.1:0"));
    var pdLine = new ArrayList<>(List.of("pd", "--name", "new", "--join", "https://" + pd));
    pdLine.addAll(List.of("--client-urls", "https://" + RealCluster.freeAddress()));
    pdLine.addAll(List.of("--peer-urls", "https://" + RealCluster.freeAddress()));
    for (var server :
        List.of(
            start("refused-store", "stranger", storeLine),
            start("refused-pd", "stranger", pdLine))) {
      assertThat(server.awaitExit(RealCluster.DEADLINE)).as(server.output()).isEqualTo(1);
      assertThat(server.logTail(1)).startsWith("cairn: ").containsIgnoringCase("certificate");
    }
    assertThat(cluster.pd().process().output())
        .containsPattern("rejected the client's certificate.*CN=stranger.*cert-allowed-cn");
  }

  @Test
  void aStoreDoesNotStartWithACertificateForAnotherHost() {
    var store =
        start(
            "misnamed",
            RealCluster.MEMBER,
            List.of("store", "--pd", pd, "--addr", "127.0.0.9:0", "--status-addr", "127.0.0.1:0"));
    assertThat(store.awaitExit(RealCluster.DEADLINE)).isNotZero();
    assertThat(store.output()).contains("lacks the advertised host 127.0.0.9");
  }

  private Command cairn(String... arguments) {
    return cluster.as("tidb").cairn(Duration.ofSeconds(60), arguments);
  }

  @Test
  void cliCommandsPresentTheirCertificates() {
    var put = cairn("raw", "put", "tool", "hammer");
    assertThat(put.code()).as(put.output()).isZero();
    assertThat(cairn("ctl", "store").checkedOutput()).contains(stores);
    var set = cairn("ctl", "config", "set", "--store", "all", "log.level", "warn");
    assertThat(set.code()).as(set.output()).isZero();
  }

  @Test
  void certificatesAreReloadedWithoutARestart() {
    openssl.issue(RealCluster.MEMBER, "tidb");
    var servers = new ArrayList<>(stores);
    servers.add(pd);
    for (var address : servers) {
      RealCluster.awaiting(address + " shows its new certificate")
          .until(() ->
              openssl
                  .connect(address, "-cert tidb.pem -key tidb.key")
                  .matches("(?s).*subject=CN ?= ?tidb.*"));
    }
    try (var client = client("tidb")) {
      client.raw().put(KEY, KEY);
    }
  }
}
