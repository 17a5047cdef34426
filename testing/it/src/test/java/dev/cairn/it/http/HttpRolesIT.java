package dev.cairn.it.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.Closer;
import dev.cairn.http.HttpApiServer;
import dev.cairn.http.route.Route;
import dev.cairn.http.wire.RequestMemory;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.placement.AccessTokens;
import dev.cairn.rpc.placement.EtcdDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Callers of the HTTP API have exactly their own rights. The keyspace `other` has the id 1.
final class HttpRolesIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER = new ClusterExtension(HttpFixture.options(1));

  private static HttpFixture cluster;
  @AutoClose private static HttpApiServer server;
  private static String url;
  private static JsonNode paths;
  private static List<String> denialsAtStart;

  private record User(HttpClient http, String token) implements AutoCloseable {
    static User withCertificate(String name) {
      if (!Files.exists(cluster.servers().home().resolve(name + ".pem"))) {
        cluster.servers().authority().issue(name, name);
      }
      return new User(
          HttpClient.newBuilder()
              .sslContext(cluster.servers().authority().sslContext(name))
              .build(),
          "");
    }

    static User withToken(String token) {

      return new User(
          HttpClient.newBuilder().sslContext(cluster.servers().authority().sslContext("")).build(),
          token);
    }

    /// A GET if the body is empty.
    HttpResponse<Stream<String>> send(String target, String body) {
      var request =
          HttpRequest.newBuilder(URI.create(url + target))
              .method(body.isEmpty() ? "GET" : "POST", BodyPublishers.ofString(body));
      if (!token.isEmpty()) {
        request.header("Authorization", "Bearer " + token);
      }
      return http.sendAsync(request.build(), BodyHandlers.ofLines()).join();
    }

    String text(String target, String body) {
      return send(target, body).body().collect(Collectors.joining());
    }

    @Override
    public void close() {
      http.shutdownNow();
    }
  }

  @BeforeAll
  static void start() throws IOException {
    cluster = new HttpFixture(CLUSTER.cluster());
    cluster.admin("ctl", "keyspace", "create", "other");
    server = cluster.httpServer("http");
    url = server.start();
    try (var anonymous = User.withToken("")) {
      paths = new ObjectMapper().readTree(anonymous.text("/openapi.json", "")).get("paths");
      assertThat(anonymous.text("/ready", "")).isEqualTo("{}");
    }
    denialsAtStart = cluster.denials();
  }

  @ParameterizedTest
  @CsvSource({
    "member,rw,rw",
    "admin,rw,rw",
    "writer,rw,rw",
    "reader,r,r",
    "inside,rw,-",
    "mixed,r,rw",
    "viewer,-,-",
    "monitor,-,-",
    "http,-,-",
    "unlisted,-,-"
  })
  void everyRouteFollowsTheRole(String name, String inDefault, String inOther) throws IOException {
    try (var admin = User.withCertificate("admin");
        var byCertificate = User.withCertificate(name);
        var byToken = User.withToken(cluster.createToken(name))) {
      for (var user : List.of(byCertificate, byToken)) {
        assertRights(user, admin, "?keyspace=DEFAULT", inDefault);
        assertRights(user, admin, "?keyspace=other", inOther);
      }
    }
  }

  /// Runs the examples of the OpenAPI document in order. The admin repeats a denied one, since the
  /// next may depend on it.
  private static void assertRights(User user, User admin, String query, String rights)
      throws IOException {
    var token = "";
    var tried = new ArrayList<String>();
    for (var path : paths.properties()) {
      if (path.getValue().findValue("example") instanceof ObjectNode example) {
        var route = path.getKey();
        var body =
            (example.has("token") ? example.put("token", token) : example)
                .without("idempotency_key")
                .toString();
        var answer = user.text(route + query, body);
        if (!rights.contains(route.matches(".*(get|ttl|scan|holder)") ? "r" : "w")) {
          // A reader may call a function, which then fails at its first write.
          var denial =
              rights.equals("r") && route.endsWith("/call")
                  ? "role may only read"
                  : "permission_denied";
          assertThat(answer).as(route + query).contains(denial, "not_applied");
          answer = admin.text(route + query, body);
        }
        assertThat(answer).as(route + query).doesNotContain("error");
        token = new ObjectMapper().readTree(answer).path("token").asText(token);
        tried.add(route);
      }
    }
    assertThat(tried).containsExactlyInAnyOrderElementsOf(Route.all().keySet());
    var before =
        new ObjectMapper()
                .readTree(
                    admin.text("/v1/txn/put" + query, "{\"key\": \"w\", \"value\": \"secret\"}"))
                .get("timestamp")
                .asLong()
            - 1;
    try (var lines =
        user.send(
                "/v1/watch"
                    + query
                    + "&prefix=w&"
                    + (user.token.isEmpty() ? "snapshot=true" : "from=" + before),
                "")
            .body()) {
      assertThat(
              lines
                  .limit(1_000)
                  .filter(line -> line.matches(".*\"(secret|error)\".*"))
                  .findFirst()
                  .orElseThrow())
          .contains(rights.contains("r") ? "secret" : "permission_denied");
    }
  }

  @Tag("soak")
  @Test
  void stalledUploadsUseUpOnlyTheShareOfTheirName() throws IOException {
    var head =
        "POST /v1/raw/put HTTP/1.1\r\nContent-Length: " + RequestMemory.BYTES_MAX + "\r\n\r\n";
    var large = "{\"key\": \"absent\"}" + " ".repeat(100 << 10);
    try (var uploader = User.withCertificate("uploader");
        var reader = User.withCertificate("reader");
        var uploads = Closer.create()) {
      var sockets = uploader.http.sslContext().getSocketFactory();
      RealCluster.awaiting("the uploader has used up its share")
          .until(() -> {
            var out =
                uploads
                    .register(
                        sockets.createSocket(
                            InetAddress.getLoopbackAddress(), URI.create(url).getPort()))
                    .getOutputStream();
            out.write(head.getBytes(UTF_8));
            out.write(new byte[RequestMemory.BYTES_MAX - 1]);
            return uploader
                .text("/v1/raw/get", large)
                .contains("'uploader' would exceed its share");
          });

      assertThat(reader.text("/v1/raw/get", large)).isEqualTo("{\"value\":null}");
    }
  }

  @Test
  void onlyTheDenialsOfCallersCountAsErrors() {
    assertThat(denialsAtStart).isEmpty();
    try (var user = User.withCertificate("unlisted")) {
      assertThat(user.send("/v1/raw/scan", "{}").statusCode()).isEqualTo(403);
    }
    assertThat(cluster.denials()).isNotEmpty();
  }

  @Test
  void everyRouteNeedsCredentials() {
    for (var token : List.of("", "cairn_wrong")) {
      try (var user = User.withToken(token)) {
        assertThat(Route.all().keySet())
            .allMatch(route -> user.send(route, "{}").statusCode() == 401);
        assertThat(user.send("/v1/watch", "").statusCode()).isEqualTo(401);
      }
    }
  }

  @Test
  void aRevokedTokenLosesItsRequestsAndItsWatch() {
    var token = cluster.createToken("writer");
    var id = AccessTokens.id(token).substring(0, 16);
    assertThat(cluster.admin("token", "list"))
        .containsPattern(id + " +writer +never +\\S+Z +admin +[0-9a-f]{16}")
        .doesNotContain(token);
    assertThat(cluster.run("http", "token", "create", "admin").code()).isOne();
    try (var user = User.withToken(token)) {
      var watch = user.send("/v1/watch", "");
      assertThat(watch.statusCode()).isEqualTo(200);
      cluster.admin("token", "revoke", id);
      assertThat(user.send("/v1/raw/scan", "{}").statusCode()).isEqualTo(401);
      assertThat(watch.body().limit(1_000)).anyMatch(line -> line.contains("unauthenticated"));
    }
    assertThat(cluster.run("admin", "token", "revoke", id).code()).isOne();
  }

  @Test
  void anExpiredTokenLosesItsRequestsAndItsWatch() {
    RealCluster.awaiting("a watch that opens before its token expires")
        .until(() -> {
          var token = cluster.createToken("writer", "--ttl=2s");
          try (var user = User.withToken(token)) {
            var watch = user.send("/v1/watch", "");
            assertThat(watch.body().limit(1_000).toList())
                .anyMatch(line -> line.contains("expired"));
            assertThat(user.send("/v1/raw/scan", "{}").statusCode()).isEqualTo(401);
            assertThat(cluster.admin("token", "list"))
                .containsPattern(AccessTokens.id(token).substring(0, 16) + " +writer +expired");
            return watch.statusCode() == 200;
          }
        });
  }

  @Test
  void aServerThatIgnoresExpiryFindsOnlyTheTokensWithoutOne() {
    var lasting = AccessTokens.id(cluster.createToken("writer"));
    var expiring = AccessTokens.id(cluster.createToken("writer", "--ttl=1d"));
    try (var admin = cluster.servers().as("admin").connect(RealCluster.DEADLINE)) {
      // Release 0.4 looks a token up in this way.
      var released = new EtcdDirectory(admin.pd(), "/cairn-tokens/");
      assertThat(released.find(lasting)).containsExactly(Map.entry(lasting, "writer"));
      assertThat(released.find(expiring)).hasSize(1).doesNotContainKey(expiring);

      var tokens = new AccessTokens(admin.pd());
      tokens.find(expiring).forEach(tokens::delete);
      assertThat(released.find(expiring)).isEmpty();
      assertThat(tokens.creations()).containsKey(lasting).doesNotContainKey(expiring);
    }
  }

  @Test
  void aRevokedCertificateLosesItsWatch() {
    cluster.servers().authority().issue("leaked", "writer");
    try (var user = User.withCertificate("leaked")) {
      var watch = user.send("/v1/watch", "");
      cluster.admin("cert", "revoke", cluster.servers().authority().file("leaked.pem"));
      assertThatThrownBy(() -> watch.body().limit(1_000).toList())
          .isInstanceOf(UncheckedIOException.class);
      assertThatThrownBy(() -> user.send("/v1/raw/scan", "{}"))
          .hasCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void theCallersQuotaIsCharged() {
    cluster.admin("ctl", "quota", "set", "--name", "writer", "5000");
    try (var user = User.withCertificate("writer")) {
      RealCluster.awaiting("the quota's use")
          .untilAsserted(() -> {
            user.text(
                "/v1/raw/put", "{\"key\": \"charged\", \"value\": \"" + "x".repeat(50_000) + "\"}");
            assertThat(cluster.admin("ctl", "quota")).containsPattern("writer .* 5000 +[1-9]");
          });
    }
  }

  @Test
  void onlyAProxyActsForOthersAndItHasNoRightsItself() {
    try (var privileged = cluster.httpServer("admin")) {
      assertThatThrownBy(privileged::start).hasMessageContaining("requires the proxy role");
    }
    try (var own = cluster.servers().as("http").client().keyspace("DEFAULT").connect()) {
      assertThatThrownBy(() -> own.raw().get("a"))
          .hasMessageContaining("permission denied for 'http'");
    }
  }

  @Test
  void idempotencyKeysAndDeployedFunctionsSeeTheCallersName() {
    cluster.admin(
        "function", "deploy", "--allow=writer", "pop", "../../clients/examples/functions/pop.wat");
    var put = "{\"key\": \"k\", \"value\": \"v\", \"idempotency_key\": \"same\"}";
    var pop = "{\"name\": \"pop\", \"prefixes\": [\"queue/\"]}";
    try (var writer = User.withCertificate("writer");
        var other = User.withCertificate("inside")) {
      assertThat(List.of(writer, other))
          .allMatch(user -> user.text("/v1/txn/put", put).contains("\"repeated\":false"));
      writer.text("/v1/raw/put", "{\"key\": \"queue/1\", \"value\": \"job\"}");
      assertThat(other.text("/v1/function/call", pop)).contains("not_applied", "name inside");
      assertThat(writer.text("/v1/function/call", pop)).isEqualTo("{\"result\":\"job\"}");
    }
  }

  @Test
  void aKeyspaceInUseCanBeDisabled() {
    cluster.admin("ctl", "keyspace", "create", "closing");
    try (var user = User.withCertificate("writer")) {
      assertThat(user.send("/v1/raw/scan?keyspace=closing", "{}").statusCode()).isEqualTo(200);
      cluster.admin("ctl", "keyspace", "set", "closing", "disabled");
      RealCluster.awaiting("the refusal")
          .until(() -> user.text("/v1/raw/scan?keyspace=closing", "{}").contains("not enabled"));
    }
  }
}
