package dev.cairn.it.access;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.load.Load;
import dev.cairn.rpc.tls.Credentials;
import dev.cairn.rpc.tls.KeyHashes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Revokes certificates and replaces the CA of a cluster with mutual TLS and no roles. Each Raft
/// group needs both of its members. The steps share one cluster, since its start takes most of the
/// processor time. Only the soak tier replaces the CA and restarts servers.
@Tag("seeded")
final class RevocationIT {
  private static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");
  private static final int WRITERS = 2;

  /// Limits the processor time of the load.
  private static final Duration WRITE_PAUSE = Duration.ofMillis(20);

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(2)
              .pds(2)
              .replicas(2)
              .tls("admin", "app", "leaked", "late")
              .inProcess(RealCluster::pds));

  private final RealCluster cluster = CLUSTER.cluster();
  private final Path home = cluster.home();
  private final Member firstStore = cluster.stores().getFirst();
  private final Member lastStore = cluster.stores().getLast();
  private final String otlpAddress = RealCluster.freeAddress();
  private final List<PingConnection> connections = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (var connection : connections) {
      connection.close();
    }
  }

  @Test
  void revokedKeysAreShutOutAndOtherClientsAreNotDisturbed() throws Exception {
    GoExamples.build("./bank", home);

    keysInUseAreRefused();
    aLeakedKeyLosesEveryPort();
    if (TestSize.IS_SOAK) {
      underWrites(this::keysAndTheAuthorityAreReplaced);
      revocationsOutlastRestarts();
    }
  }

  private void keysInUseAreRefused() throws IOException {
    Files.copy(
        home.resolve("leaked.pem"),
        Files.createDirectory(home.resolve("replaced")).resolve("late-1f.pem"));
    assertFails(revoke("late"), "several valid keys", "late-1f.pem");
    assertFails(revoke(RealCluster.MEMBER), "in use by PD member", "store ", "cairn cert renew");
    assertFails(revoke("admin"), "in use by this command");
    assertFails(revoke("ca"), "is a CA");
    assertFails(revoke(hash("ca")), "in use by");
    assertFails(revoke("missing"), "missing.pem does not exist");
    assertThat(cairn("cert", "revoked").checkedOutput()).hasLineCount(1);
  }

  private void aLeakedKeyLosesEveryPort() throws IOException {
    var ports =
        cluster.members().stream()
            .flatMap(
                server -> Stream.of(server.address(), server.statusAddress(), server.peerAddress()))
            .distinct()
            .toList();
    var key = ByteString.copyFromUtf8("official");
    try (var gateway = gateway();
        var bank =
            ExternalProgram.start(
                file("bank"),
                "-pd=" + cluster.pd().address(),
                "-duration=1h",
                GoExamples.BANK_PAUSE,
                "-ca=" + file("ca.pem"),
                "-cert=" + file("leaked.pem"),
                "-key=" + file("leaked.key"));
        var official =
            OfficialClient.connectTls(
                cluster.pdAddresses(), file("ca.pem"), file("leaked.pem"), file("leaked.key"));
        var admin = cluster.as("admin").client().connect()) {
      gateway.start();
      awaiting("the gateway's port")
          .until(() -> cluster.as("leaked").get(otlpAddress).status() != 0);
      GoExamples.awaitTransfers(bank);
      official.raw().put(key, key);
      var resuming = contextsWithSessions("leaked", ports);
      var open = connect(contexts("leaked"), ports);
      var toGateway = connect(contexts("leaked"), List.of(otlpAddress));
      assertThat(open).allMatch(PingConnection::isServed);
      assertThat(toGateway).allMatch(PingConnection::isServed);

      assertThat(revoke("leaked").checkedOutput()).contains("on all 4 servers");

      assertThat(open).noneMatch(PingConnection::isServed);
      assertThat(connect(resuming, ports)).noneMatch(PingConnection::isServed);
      assertThat(connect(contexts("leaked"), ports)).noneMatch(PingConnection::isServed);
      assertThat(connect(contexts("admin"), ports)).allMatch(PingConnection::isServed);
      awaiting("the gateway closes them")
          .until(() -> toGateway.stream().noneMatch(PingConnection::isServed));
      assertThat(cluster.as("leaked").get(otlpAddress).status()).isZero();
      assertThat(cluster.as("app").get(otlpAddress).status()).isNotZero();
      int transfers = transfers(admin);
      assertThatThrownBy(() -> official.raw().get(key)).isInstanceOf(RuntimeException.class);
      assertThat(transfers(admin)).isPositive().isEqualTo(transfers);
    }
    assertThat(cairn("cert", "revoked").checkedOutput())
        .containsPattern(hash("leaked") + " +leaked +4 of 4");
  }

  private static int transfers(CairnClient client) {
    return (int) client.txn().snapshot().scan(Range.prefix("transfer/")).stream().count();
  }

  private CairnProcess gateway() throws IOException {
    var tls =
        "tls = { ca-path = '%s', cert-path = '%s', key-path = '%s' }"
            .formatted(file("ca.pem"), file("app.pem"), file("app.key"));
    var config =
        Files.writeString(
            home.resolve("gateway.toml"),
            "status-addr = '127.0.0.1:0'\n[cairn]\npd = ['%s']\n%s\n[otlp]\naddr = '%s'\n%s\n"
                .formatted(cluster.pd().address(), tls, otlpAddress, tls));
    return new CairnProcess(
        "gateway", home.resolve("gateway.log"), List.of("gateway", "--config=" + config));
  }

  /// The client does not repeat a raw write whose connection has closed.
  private void underWrites(Step step) throws IOException {
    try (var client = cluster.as("app").client().connect();
        var load = new Load()) {
      useEveryStore(client);
      Runnable write = () -> client.raw().put("load", Long.toString(client.txn().timestamp()));
      IntStream.range(0, WRITERS).forEach(i -> load.add("writer-" + i, WRITE_PAUSE, write));
      load.start();
      step.run();
      load.stop();
      load.check();
      write.run();
    }
  }

  /// Leaves the client with streams that stay idle, as a change of leader does.
  private static void useEveryStore(CairnClient client) {
    for (var mode : List.of(ReadMode.LEADER, ReadMode.FOLLOWER)) {
      assertThat(client.txn().snapshot().withReadMode(mode).get("none")).isEmpty();
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private void keysAndTheAuthorityAreReplaced() throws IOException {
    var next = new Openssl(Files.createDirectory(home.resolve("next")));
    var oldAuthority = hash("ca");
    var oldApp = hash("app");
    var oldServer = Files.copy(home.resolve("member.pem"), home.resolve("old-server.pem"));
    replace("ca.pem", read("ca.pem") + read("next/ca.pem"));
    awaitLoaded(loaded -> loaded.contains(hash("next/ca")));
    reissue(next, "app");
    reissue(next, "admin");
    awaitAnotherReload();
    revoke(oldApp).assertSuccess();
    // The client has left its old connections, so no write could have been on one.
    assertThat(cluster.stores()).noneMatch(store -> store.process().output().contains("CN=app"));
    reissue(next, RealCluster.MEMBER);
    awaitLoaded(loaded -> loaded.contains(hash(RealCluster.MEMBER)));
    revoke(oldServer.toString()).assertSuccess();

    var ports = List.of(cluster.pd().address(), firstStore.address(), firstStore.statusAddress());
    var resuming = contextsWithSessions("late", ports);
    var open = connect(contexts("late"), ports);
    assertThat(open).allMatch(PingConnection::isServed);
    replace("ca.pem", read("next/ca.pem"));
    awaiting("the connections of the old CA are closed")
        .until(() -> open.stream().filter(PingConnection::isServed).toList(), List::isEmpty);
    awaitLoaded(loaded -> !loaded.contains(oldAuthority));
    assertThat(connect(resuming, ports)).noneMatch(PingConnection::isServed);
    reissue(next, "late");
  }

  private void reissue(Openssl authority, String name) throws IOException {
    authority.issue(name, name);
    replace(name + ".key", read("next/" + name + ".key"));
    replace(name + ".pem", read("next/" + name + ".pem"));
  }

  /// The client reloads its files more often than a server, so it has done so between two reloads
  /// of the servers. An unused CA comes and goes to show those.
  private void awaitAnotherReload() throws IOException {
    var authorities = read("ca.pem");
    var _ = new Openssl(Files.createDirectories(home.resolve("unused")));
    replace("ca.pem", authorities + read("unused/ca.pem"));
    awaitLoaded(loaded -> loaded.contains(hash("unused/ca")));
    replace("ca.pem", authorities);
    awaitLoaded(loaded -> !loaded.contains(hash("unused/ca")));
  }

  private void revocationsOutlastRestarts() throws IOException {
    var store = lastStore.process();
    store.kill();
    assertFails(revoke("late"), "nothing was revoked", "--allow-unreachable");
    assertFails(
        cairn("cert", "revoke", file("late.pem"), "--allow-unreachable"),
        "has not confirmed: unreachable at " + lastStore.statusAddress(),
        "3 of 4 servers");
    store.start();
    assertRefusesLateOnceOpen(lastStore.address());

    cluster.members().forEach(server -> server.process().kill());
    store.start();
    assertRefusesLateOnceOpen(lastStore.statusAddress());
    for (var path : List.of("/config", "/tls/revoked")) {
      assertThat(cluster.as("admin").send("POST", lastStore.statusAddress() + path, "{}").body())
          .contains("accepts no change until");
    }
    cluster.pd().process().start();
    assertRefusesLateOnceOpen(cluster.pd().peerAddress());
    assertRefusesLateOnceOpen(cluster.pd().address());

    // Only PD's metadata is left, as after a recovery from saved metadata.
    store.kill();
    cluster.pd().process().kill();
    for (var pd : cluster.pds()) {
      Files.delete(pd.dataDir().resolve("REVOKED_KEYS"));
    }
    cluster.pds().forEach(pd -> pd.process().start());
    for (var pd : cluster.pds()) {
      awaiting(pd.name() + " has the keys again")
          .until(() ->
              cluster
                  .as("admin")
                  .get(pd.address() + "/pd/api/v1/tls/revoked")
                  .body()
                  .contains(hash("leaked")));
    }
  }

  private void assertRefusesLateOnceOpen(String address) throws IOException {
    var admin = contexts("admin");
    awaiting(address + " is open")
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> connect(admin, List.of(address)).stream().allMatch(PingConnection::isServed));
    assertThat(connect(contexts("late"), List.of(address))).noneMatch(PingConnection::isServed);
  }

  /// One for each protocol, since a context keeps one session per server.
  private Map<String, SSLContext> contexts(String name) {
    return PROTOCOLS.stream()
        .collect(Collectors.toMap(protocol -> protocol, _ -> cluster.authority().sslContext(name)));
  }

  /// A session is resumed only if its connection has not failed, so these are not used again.
  private Map<String, SSLContext> contextsWithSessions(String name, List<String> addresses)
      throws IOException {
    var contexts = contexts(name);
    assertThat(connect(contexts, addresses)).allMatch(PingConnection::isServed);
    return contexts;
  }

  private List<PingConnection> connect(Map<String, SSLContext> contexts, List<String> addresses)
      throws IOException {
    int first = connections.size();
    for (var address : addresses) {
      for (var protocol : PROTOCOLS) {
        connections.add(new PingConnection(contexts.get(protocol), address, protocol));
      }
    }
    return List.copyOf(connections.subList(first, connections.size()));
  }

  /// Waits until the certificates that each server has loaded satisfy `condition`.
  private void awaitLoaded(Predicate<String> condition) {
    for (var server : cluster.members()) {
      var path = cluster.pds().contains(server) ? "/pd/api/v1/tls" : "/tls";
      awaiting(server.name() + " reloads its files")
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () -> cluster.as("admin").get(server.statusAddress() + path),
              response -> response.status() == 200 && condition.test(response.body()));
    }
  }

  private Command cairn(String... arguments) {
    // On a busy machine PD may be electing a leader.
    return awaiting("PD answers")
        .until(
            () -> cluster.as("admin").cairn(Duration.ofSeconds(60), arguments),
            result -> !result.output().contains("PD is unreachable"));
  }

  private Command revoke(String certificate) {
    return cairn("cert", "revoke", "--dir=" + home, certificate);
  }

  private static void assertFails(Command command, String... texts) {
    assertThat(command.output()).contains(texts);
    assertThat(command.code()).isOne();
  }

  private String hash(String name) {
    return KeyHashes.of(
        Credentials.readCertificates(file(name + ".pem"), SystemEnv.create().disk()).getFirst());
  }

  private String file(String name) {
    return home.resolve(name).toString();
  }

  private String read(String name) throws IOException {
    return Files.readString(home.resolve(name));
  }

  private void replace(String name, String content) throws IOException {
    Files.move(
        Files.writeString(home.resolve("temporary"), content),
        home.resolve(name),
        StandardCopyOption.ATOMIC_MOVE);
  }
}
