package dev.cairn.it.access;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.net.tls.Credentials;
import dev.cairn.net.tls.KeyHashes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Revokes certificates and replaces the CA of a [RevocationCluster]. The steps share one cluster,
/// since its start takes most of the processor time. Only the soak tier replaces the CA and
/// restarts servers.
@Tag("seeded")
final class RevocationIT {
  private static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");
  private static final int WRITERS = 2;

  /// Limits the processor time of the load.
  private static final Duration WRITE_PAUSE = Duration.ofMillis(20);

  @TempDir private Path home;
  private RevocationCluster cluster;
  private final String otlpAddress = RevocationCluster.freeAddress();
  private final List<PingConnection> connections = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (var connection : connections) {
      connection.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void revokedKeysAreShutOutAndOtherClientsAreNotDisturbed() throws Exception {
    GoExamples.build("./bank", home);
    cluster = new RevocationCluster(home);
    cluster.start();
    try {
      keysInUseAreRefused();
      aLeakedKeyLosesEveryPort();
      if (TestSize.IS_SOAK) {
        underWrites(this::keysAndTheAuthorityAreReplaced);
        revocationsOutlastRestarts();
      }
    } catch (AssertionError | RuntimeException failure) {
      failure.addSuppressed(
          new AssertionError(
              cluster
                  .servers()
                  .map(server -> server.logTail(15))
                  .collect(Collectors.joining("\n\n"))));
      throw failure;
    }
  }

  private void keysInUseAreRefused() throws IOException {
    Files.copy(
        home.resolve("leaked.pem"),
        Files.createDirectory(home.resolve("replaced")).resolve("late-1f.pem"));
    assertFails(revoke("late"), "several valid keys", "late-1f.pem");
    assertFails(revoke("server"), "in use by PD member", "store ", "cairn cert renew");
    assertFails(revoke("admin"), "in use by this command");
    assertFails(revoke("ca"), "is a CA");
    assertFails(revoke(hash("ca")), "in use by");
    assertFails(revoke("missing"), "missing.pem does not exist");
    assertThat(cluster.cairn("cert", "revoked").checkedOutput()).hasLineCount(1);
  }

  private void aLeakedKeyLosesEveryPort() throws IOException {
    var ports =
        Stream.of(
                cluster.pdAddresses,
                cluster.peerAddresses,
                cluster.storeAddresses,
                cluster.statusAddresses)
            .flatMap(List::stream)
            .toList();
    var key = ByteString.copyFromUtf8("official");
    try (var gateway = gateway();
        var bank =
            ExternalProgram.start(
                file("bank"),
                "-pd=" + cluster.pdAddresses.getFirst(),
                "-duration=1h",
                GoExamples.BANK_PAUSE,
                "-ca=" + file("ca.pem"),
                "-cert=" + file("leaked.pem"),
                "-key=" + file("leaked.key"));
        var official =
            OfficialClient.connectTls(
                cluster.pd(), file("ca.pem"), file("leaked.pem"), file("leaked.key"));
        var admin = cluster.client("admin")) {
      gateway.start();
      awaiting("the gateway's port").until(() -> cluster.get("leaked", otlpAddress).status() != 0);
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
      assertThat(cluster.get("leaked", otlpAddress).status()).isZero();
      assertThat(cluster.get("app", otlpAddress).status()).isNotZero();
      int transfers = transfers(admin);
      assertThatThrownBy(() -> official.raw().get(key)).isInstanceOf(RuntimeException.class);
      assertThat(transfers(admin)).isPositive().isEqualTo(transfers);
    }
    assertThat(cluster.cairn("cert", "revoked").checkedOutput())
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
                .formatted(cluster.pdAddresses.getFirst(), tls, otlpAddress, tls));
    return new CairnProcess(
        "gateway", home.resolve("gateway.log"), List.of("gateway", "--config=" + config));
  }

  /// The client does not repeat a raw write whose connection has closed.
  private void underWrites(Step step) throws IOException {
    var isDone = new AtomicBoolean();
    try (var client = cluster.client("app")) {
      useEveryStore(client);
      Runnable write =
          () -> {
            do {
              client.raw().put("load", Long.toString(client.txn().timestamp()));
              LockSupport.parkNanos(WRITE_PAUSE.toNanos());
            } while (!isDone.get());
          };
      var writers =
          IntStream.range(0, WRITERS)
              .mapToObj(_ -> CompletableFuture.runAsync(write, Thread::startVirtualThread))
              .toList();
      try {
        step.run();
      } finally {
        isDone.set(true);
      }
      writers.forEach(CompletableFuture::join);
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
    var oldServer = Files.copy(home.resolve("server.pem"), home.resolve("old-server.pem"));
    replace("ca.pem", read("ca.pem") + read("next/ca.pem"));
    cluster.awaitLoaded(loaded -> loaded.contains(hash("next/ca")));
    reissue(next, "app");
    reissue(next, "admin");
    awaitAnotherReload();
    revoke(oldApp).assertSuccess();
    // The client has left its old connections, so no write could have been on one.
    assertThat(cluster.stores).noneMatch(store -> store.output().contains("CN=app"));
    reissue(next, "server");
    cluster.awaitLoaded(loaded -> loaded.contains(hash("server")));
    revoke(oldServer.toString()).assertSuccess();

    var ports =
        List.of(
            cluster.pdAddresses.getFirst(),
            cluster.storeAddresses.getFirst(),
            cluster.statusAddresses.getFirst());
    var resuming = contextsWithSessions("late", ports);
    var open = connect(contexts("late"), ports);
    assertThat(open).allMatch(PingConnection::isServed);
    replace("ca.pem", read("next/ca.pem"));
    awaiting("the connections of the old CA are closed")
        .until(() -> open.stream().filter(PingConnection::isServed).toList(), List::isEmpty);
    cluster.awaitLoaded(loaded -> !loaded.contains(oldAuthority));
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
    cluster.awaitLoaded(loaded -> loaded.contains(hash("unused/ca")));
    replace("ca.pem", authorities);
    cluster.awaitLoaded(loaded -> !loaded.contains(hash("unused/ca")));
  }

  private void revocationsOutlastRestarts() throws IOException {
    var store = cluster.stores.getLast();
    store.kill();
    assertFails(revoke("late"), "nothing was revoked", "--allow-unreachable");
    assertFails(
        cluster.cairn("cert", "revoke", file("late.pem"), "--allow-unreachable"),
        "has not confirmed: unreachable at " + cluster.statusAddresses.getLast(),
        "3 of 4 servers");
    store.start();
    assertRefusesLateOnceOpen(cluster.storeAddresses.getLast());

    cluster.servers().forEach(CairnProcess::kill);
    store.start();
    assertRefusesLateOnceOpen(cluster.statusAddresses.getLast());
    try (var http =
        new Http(
            cluster.authority.sslContext("admin"), RealCluster.DEADLINE, RealCluster.DEADLINE)) {
      for (var path : List.of("/config", "/tls/revoked")) {
        assertThat(
                http.send("POST", "https://" + cluster.statusAddresses.getLast() + path, "{}")
                    .body())
            .contains("accepts no change until");
      }
    }
    cluster.pds.getFirst().start();
    assertRefusesLateOnceOpen(cluster.peerAddresses.getFirst());
    assertRefusesLateOnceOpen(cluster.pdAddresses.getFirst());

    // Only PD's metadata is left, as after a recovery from saved metadata.
    store.kill();
    cluster.pds.getFirst().kill();
    Files.delete(home.resolve("pd0/REVOKED_KEYS"));
    Files.delete(home.resolve("pd1/REVOKED_KEYS"));
    cluster.pds.forEach(CairnProcess::start);
    for (var pd : cluster.pdAddresses) {
      awaiting(pd + " has the keys again")
          .until(() ->
              cluster.get("admin", pd + "/pd/api/v1/tls/revoked").body().contains(hash("leaked")));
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
        .collect(Collectors.toMap(protocol -> protocol, _ -> cluster.authority.sslContext(name)));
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

  private Command revoke(String certificate) {
    return cluster.cairn("cert", "revoke", "--dir=" + home, certificate);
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
