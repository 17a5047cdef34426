package dev.cairn.rpc.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.revocation.RevocationExchange;
import dev.cairn.net.revocation.RevocationRoute;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.net.status.StatusAddress;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.StatusServer;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RevocationTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String FIRST = "1".repeat(64);
  private static final String SECOND = "2".repeat(64);

  private final Env env = SystemEnv.create();
  @TempDir private Path dir;
  private TestCertificateAuthority authority;
  private Tls serverTls;
  private Revocations revocations;
  @AutoClose private StatusServer server;

  @BeforeEach
  void start() throws Exception {
    authority = new TestCertificateAuthority(dir);
    serverTls = identity("server");
    revocations = load(serverTls, "server");
    server =
        StatusServer.start(
            new StatusAddress("127.0.0.1", 0, "--status-addr"),
            serverTls,
            List.of(
                StatusRoutes.status(), RevocationRoute.of(RevocationRoute.PD_PREFIX, revocations)),
            env.loops());
  }

  private Tls identity(String name) throws Exception {
    var bundle = authority.issue(name);
    var certificate = Files.writeString(dir.resolve(name + ".pem"), bundle.getCertificatePEM());
    var key = Files.writeString(dir.resolve(name + ".key"), bundle.getPrivateKeyPEM());
    return Tls.once(
        new TlsConfig(
            authority.config().caPath(), certificate.toString(), key.toString(), List.of()));
  }

  private Revocations load(Tls tls, String name) throws IOException {
    return Revocations.load(tls, env.disk(), Files.createDirectories(dir.resolve(name)));
  }

  private static RevokedKeys keyOf(Tls tls) {
    return keys(KeyHashes.of(tls.credentials().chain().getFirst()));
  }

  private static RevokedKeys keys(String hash) {
    return new RevokedKeys(Map.of(hash, "name"));
  }

  private String post(String body) throws Exception {
    try (var http = new JsonHttpClient(TIMEOUT, identity("admin"))) {
      var response =
          http.send(
              "POST", URI.create("https://" + server.address() + "/pd/api/v1/tls/revoked"), body);
      return response.statusCode() + " " + response.body();
    }
  }

  private Socket connect(Tls client) throws IOException {
    return client.forHttp().getSocketFactory().createSocket("127.0.0.1", server.address().port());
  }

  private static boolean isServed(Socket socket) {
    try {
      socket.getOutputStream().write("GET /status HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      return socket.getInputStream().read(new byte[4096]) > 0;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void aRevokedKeyLosesItsConnectionAndGetsNoNewOne() throws Exception {
    var leaked = identity("leaked");
    try (var open = connect(leaked);
        var other = connect(identity("other"))) {
      assertThat(List.of(open, other)).allMatch(RevocationTest::isServed);

      assertThat(post(keyOf(leaked).toJson())).startsWith("200");

      assertThat(isServed(open)).isFalse();
      assertThat(isServed(other)).isTrue();
    }
    try (var again = connect(leaked)) {
      assertThat(isServed(again)).isFalse();
    }
  }

  @Test
  void aServerWithARevokedKeyIsRefusedAlsoOnAnOpenConnection() throws Exception {
    var dialer = identity("dialer");
    var uri = URI.create("https://" + server.address() + "/status");
    try (var http = new JsonHttpClient(TIMEOUT, dialer)) {
      assertThat(http.send("GET", uri, null).statusCode()).isEqualTo(200);

      Revocations.inMemory(dialer).add(keyOf(serverTls));

      assertThatThrownBy(() -> http.send("GET", uri, null)).hasMessageContaining("is revoked");
    }
  }

  @Test
  void theServersOwnKeyAndInvalidRequestsAreRefused() throws Exception {
    assertThat(post(keyOf(serverTls).toJson())).startsWith("409").contains("replace it");
    for (var body : List.of("", "{", "[]", "{\"revoked\": {\"abc\": \"\"}}")) {
      assertThat(post(body)).startsWith("400");
    }
    assertThat(revocations.keys()).isEqualTo(RevokedKeys.NONE);
  }

  @Test
  void aRevokedCertificateIsNotLoaded() throws Exception {
    var before = serverTls.credentials();
    revocations.add(keyOf(identity("server")));

    serverTls.reload();

    assertThat(serverTls.credentials()).isSameAs(before);
  }

  @Test
  void aRevocationIsConfirmedOnlyOnceItIsSaved() throws Exception {
    var obstacle = Files.createDirectory(dir.resolve("server/REVOKED_KEYS.new"));
    assertThat(post(keys(FIRST).toJson())).startsWith("503").contains("cannot write");

    Files.delete(obstacle);

    assertThat(post(keys(FIRST).toJson())).startsWith("200");
    assertThat(load(serverTls, "server").keys()).isEqualTo(keys(FIRST));
  }

  @Test
  void aNameCannotAddALineToTheFile() throws Exception {
    revocations.add(new RevokedKeys(Map.of(FIRST, "a\nb=c")));

    assertThat(load(serverTls, "server").keys().names()).isEqualTo(Map.of(FIRST, "a?b=c"));
  }

  @Test
  void aDamagedFileIsReported() throws Exception {
    revocations.add(keys(FIRST));
    var file = dir.resolve("server/REVOKED_KEYS");
    for (var damaged : List.of(Files.readString(file).replace(FIRST, SECOND), "", "x=y")) {
      Files.writeString(file, damaged);
      assertThatThrownBy(() -> load(serverTls, "server"))
          .hasMessageContaining(file + " does not match its checksum");
    }
  }

  @Test
  void anExchangeGivesBothSidesAllKeys() throws Exception {
    var storeTls = identity("store");
    var store = load(storeTls, "store");
    store.add(keys(FIRST));
    revocations.add(keys(SECOND));
    var fatal = new CompletableFuture<Throwable>();

    try (var exchange =
        new RevocationExchange(
            store,
            storeTls,
            () -> List.of(server.address().toString()),
            env.loops(),
            fatal::complete)) {
      await().atMost(TIMEOUT).until(exchange::catchUp, List::isEmpty);
    }

    assertThat(store.keys().names()).containsOnlyKeys(FIRST, SECOND);
    assertThat(revocations.keys()).isEqualTo(store.keys());
    assertThat(fatal).isNotDone();
  }
}
