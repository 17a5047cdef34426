package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Tests a TLS-only cluster that requires client certificates with an allowed common name, using
/// the official client, the `cairn` CLI and openssl.
final class TlsIT {
  private static final String HOST = "127.0.0.1:";
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir private static Path home;

  private static final String PD = HOST + FreePorts.next();
  private static final List<String> STORES = new ArrayList<>();
  private static final List<String> STATUS = new ArrayList<>();
  private static final List<CairnProcess> PROCESSES = new ArrayList<>();

  private static Openssl openssl;

  @BeforeAll
  static void start() {
    openssl = new Openssl(home);
    openssl.issue("server", "cairn");
    openssl.issue("client", "tidb");
    openssl.issue("stranger", "stranger");
    var url = "https://" + PD;
    start("pd", "cacert-path", List.of("pd", "--client-urls", url));
    for (int i = 1; i <= 3; i++) {
      STORES.add(HOST + FreePorts.next());
      STATUS.add(HOST + FreePorts.next());
      start(
          "store-" + i,
          "ca-path",
          List.of(
              "store", "--pd", PD, "--addr", STORES.getLast(), "--status-addr", STATUS.getLast()));
    }
    RealCluster.awaiting("a successful write with a client certificate")
        .ignoreExceptionsInstanceOf(RuntimeException.class)
        .until(() -> {
          try (var client = client("client")) {
            client.raw().put(KEY, KEY);
            return true;
          }
        });
    // That write needs only one store. A store that PD knows has opened its ports.
    RealCluster.awaiting("PD knows every store")
        .until(() -> STORES.stream().allMatch(listing()::contains));
  }

  private static void start(String name, String authority, List<String> arguments) {
    var server = server(name, authority, "server", arguments);
    // A test reads what PD logs about a request.
    if (!name.equals("pd")) {
      server.runInProcess();
    }
    server.start();
  }

  private static CairnProcess start(
      String name, String authority, String certificate, List<String> arguments) {
    var server = server(name, authority, certificate, arguments);
    server.start();
    return server;
  }

  private static CairnProcess server(
      String name, String authority, String certificate, List<String> arguments) {
    var line = new ArrayList<>(arguments);
    line.addAll(List.of("--data-dir", home.resolve(name).toString()));
    line.addAll(List.of("--set", "security." + authority + "=" + openssl.file("ca.pem")));
    line.addAll(List.of("--set", "security.cert-path=" + openssl.file(certificate + ".pem")));
    line.addAll(List.of("--set", "security.key-path=" + openssl.file(certificate + ".key")));
    line.addAll(List.of("--set", "security.cert-allowed-cn=cairn,tidb"));
    var process = new CairnProcess(name, home.resolve(name + ".log"), line);
    PROCESSES.add(process);
    return process;
  }

  @AfterAll
  static void stop() {
    PROCESSES.reversed().forEach(CairnProcess::close);
  }

  private static OfficialClient client(String name) {
    return OfficialClient.connectTls(
        PD, openssl.file("ca.pem"), openssl.file(name + ".pem"), openssl.file(name + ".key"));
  }

  @Test
  void theOfficialClientReadsAndWrites() {
    try (var client = client("client")) {
      client.raw().put(KEY, ByteString.copyFromUtf8("secret"));
      assertThat(client.raw().get(KEY)).hasValue(ByteString.copyFromUtf8("secret"));
    }
  }

  @Test
  void opensslTrustsEveryPort() {
    var certificate = "-cert client.pem -key client.key";
    for (String address : List.of(PD, STORES.getFirst())) {
      assertThat(openssl.connect(address, certificate))
          .contains("Verify return code: 0 (ok)")
          .contains("ALPN protocol: h2");
    }
    assertThat(openssl.connect(STATUS.getFirst(), "")).contains("Verify return code: 0 (ok)");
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
              try (var plain = OfficialClient.connectWithShortTimeout(PD)) {
                plain.raw().get(KEY);
              }
            })
        .isInstanceOf(RuntimeException.class);
  }

  @Test
  void aServerWhoseCertificateIsRefusedExitsInsteadOfWaiting() {
    var storeLine = new ArrayList<>(List.of("store", "--pd", PD, "--set", "pd.call-timeout=2s"));
    storeLine.addAll(List.of("--addr", HOST + 0, "--status-addr", HOST + 0));
    var pdLine = new ArrayList<>(List.of("pd", "--name", "new", "--join", "https://" + PD));
    pdLine.addAll(List.of("--client-urls", "https://" + HOST + FreePorts.next()));
    pdLine.addAll(List.of("--peer-urls", "https://" + HOST + FreePorts.next()));
    for (var server :
        List.of(
            start("refused-store", "ca-path", "stranger", storeLine),
            start("refused-pd", "cacert-path", "stranger", pdLine))) {
      assertThat(server.awaitExit(RealCluster.DEADLINE)).as(server.output()).isEqualTo(1);
      assertThat(server.logTail(1)).startsWith("cairn: ").containsIgnoringCase("certificate");
    }
    assertThat(PROCESSES.getFirst().output())
        .containsPattern("rejected the client's certificate.*CN=stranger.*cert-allowed-cn");
  }

  @Test
  void aStoreDoesNotStartWithACertificateForAnotherHost() {
    var store =
        start(
            "misnamed",
            "ca-path",
            "server",
            List.of("store", "--pd", PD, "--addr", "127.0.0.9:0", "--status-addr", HOST + 0));
    assertThat(store.awaitExit(RealCluster.DEADLINE)).isNotZero();
    assertThat(store.output()).contains("lacks the advertised host 127.0.0.9");
  }

  private static Command cairn(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--pd", PD, "--timeout", "60"));
    line.addAll(List.of("--ca-path", openssl.file("ca.pem")));
    line.addAll(List.of("--cert-path", openssl.file("client.pem")));
    line.addAll(List.of("--key-path", openssl.file("client.key")));
    return Command.cairn(line);
  }

  /// The output of `cairn ctl store`, or empty if it fails.
  private static String listing() {
    var stores = cairn("ctl", "store");
    return stores.code() == 0 ? stores.output() : "";
  }

  @Test
  void cliCommandsPresentTheirCertificates() {
    var put = cairn("raw", "put", "tool", "hammer");
    assertThat(put.code()).as(put.output()).isZero();
    assertThat(listing()).contains(STORES);
    var set = cairn("ctl", "config", "set", "--store", "all", "log.level", "warn");
    assertThat(set.code()).as(set.output()).isZero();
  }

  @Test
  void certificatesAreReloadedWithoutARestart() {
    openssl.issue("server", "tidb");
    var servers = new ArrayList<>(STORES);
    servers.add(PD);
    for (var address : servers) {
      RealCluster.awaiting(address + " shows its new certificate")
          .until(() ->
              openssl
                  .connect(address, "-cert client.pem -key client.key")
                  .matches("(?s).*subject=CN ?= ?tidb.*"));
    }
    try (var client = client("client")) {
      client.raw().put(KEY, KEY);
    }
  }
}
