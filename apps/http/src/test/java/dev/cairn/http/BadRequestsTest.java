package dev.cairn.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.http.wire.ApiException;
import dev.cairn.http.wire.Json;
import dev.cairn.http.wire.RequestMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@CairnCluster(stores = 1, apiVersion = ApiVersion.V2)
@Timeout(600)
@Tag("full")
final class BadRequestsTest {
  @AutoClose private static TestServer api;

  @BeforeAll
  static void start(EmbeddedCluster cluster) throws IOException {
    api = new TestServer(cluster, TestServer.DEADLINE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          raw/put | `` | must be a JSON object
          raw/put | key=k&value=v | invalid JSON
          raw/put | {'key': 'k', 'value': 'v'} {} | invalid JSON
          raw/put | {'key': 'k', 'key': 'l', 'value': 'v'} | Duplicate field
          raw/put | {'key': [[[[[[[[[[[[ | nesting depth
          raw/put | {'key': 'k', 'value': 5} | value must be a string
          raw/put | {'key': 'k', 'value': null} | value must be a string
          raw/put | {'key': 'k', 'value': '\\ud800'} | value is invalid
          raw/put | {'key': 'k', 'value': {'base64': '!'}} | value is invalid
          raw/put | {'key': 'k', 'value': 'v', 'ttl': 5} | ttl is unknown
          raw/put | {'key': 'k', 'value': 'v', 'ttl_seconds': 1.5} | must be an integer
          raw/put?keyspace=none | {'key': 'k', 'value': 'v'} | cannot use the keyspace
          raw/put?keyspce=a | {'key': 'k', 'value': 'v'} | keyspce is unknown
          raw/batch-put | {'pairs': [{'key': 'k', 'value': 'v'}, {'key': 'l'}]} | pairs[1].value is missing
          raw/scan | {'start': 'b', 'end': 'a'} | start
          txn/get | {'key': 'k', 'timestamp': 471540621907853312} | JavaScript rounds
          txn/get | {'key': 'k', 'timestamp': '9000000000000000000'} | in the future
          txn/get | {'key': 'k', 'timestamp': 1798880000} | Unix time
          txn/get | {'key': 'k', 'timestamp': 1798880000000} | Unix time
          txn/scan | {'timestamp': '1798880000000000'} | Unix time
          function/call | {'name': 'pop', 'keys': ['k'], 'ttl_seconds': 5} | only for built-in
          txn/commit | {'conditions': [{'key': 'k'}], 'writes': []} | equals is missing
          txn/commit | {'writes': [{'key': 'k', 'value': 'v'}, {'key': 'k', 'delete': true}]} | occurs twice
          """)
  void theErrorNamesTheCauseAndNothingIsWritten(
      String route, String body, String cause, CairnClient client) {
    var error = api.post(route, body);
    assertThat(error.path("message").asText()).contains(cause);
    assertThat(error.path("error").asText()).isIn("bad_request", "rejected");
    assertThat(client.raw().get("k")).isEmpty();
    assertThat(client.txn().snapshot().get("k")).isEmpty();
  }

  @Test
  void theDocumentAndTheServerAgreeOnNamesAndBase64() {
    for (int length : List.of(0, 1, 256, 257)) {
      var name = "n".repeat(length);
      assertAgreement("lock/holder", "{'name': '" + name + "'}");
      assertAgreement("lock/release", "{'name': '" + name + "', 'token': '1'}");
      assertAgreement("lock/acquire", "{'name': 'of " + length + "', 'holder': '" + name + "'}");
    }
    for (var text : List.of("", "A", "AA", "AA=", "AA==", "AAA", "AAA=", "+/+/", "-_-_", "AAAA=")) {
      assertAgreement("raw/get", "{'key': {'base64': '" + text + "'}}");
    }
  }

  private static void assertAgreement(String route, String body) {
    var schema = api.openApi.request("/v1/" + route).get("schema");
    boolean isValid =
        api.openApi.matches(schema, Json.parse(body.replace('\'', '"').getBytes(UTF_8)));
    assertThat(api.error(route, body)).as(body).isEqualTo(isValid ? "" : "bad_request");
  }

  @Test
  void malformedAndOversizedHttpIsRefused() throws IOException {
    var post = "POST /v1/raw/get HTTP/1.1\n";
    assertThat(api.status("nonsense\n\n")).isEqualTo(400);
    assertThat(api.status("GET /%zz HTTP/1.1\n\n")).isEqualTo(400);
    assertThat(api.status(post + "Long: " + "x".repeat(10_000) + "\n\n")).isEqualTo(400);
    assertThat(api.status(post + "Content-Length: 11\n\n{\"key\":\"ÿ\"}")).isEqualTo(400);
    assertThat(api.status(post + "Content-Length: 99999999999\n\n")).isEqualTo(413);
    assertThat(api.status(post + "Transfer-Encoding: chunked\n\n1100000\n" + " ".repeat(17 << 20)))
        .isEqualTo(413);
    assertThat(api.status("GET /v1/raw/get HTTP/1.1\n\n")).isEqualTo(405);
    assertThat(api.status("GET / HTTP/1.1\n\n")).isEqualTo(404);
  }

  @Test
  void stalledUploadsKeepOnlyLargeRequestsOut(EmbeddedCluster cluster) throws IOException {
    int size = RequestMemory.BYTES_MAX;
    var upload =
        "POST /v1/raw/put HTTP/1.1\nContent-Length: " + size + "\n\n" + " ".repeat(size - 1);
    var large = "{'key': 'k'}" + " ".repeat(100 << 10);
    try (var server = new TestServer(cluster, TestServer.DEADLINE)) {
      try (var uploads = Closer.create()) {
        await()
            .atMost(TestServer.DEADLINE)
            .until(() -> {
              uploads.register(server.open(upload));
              return server.error("raw/get", large).equals("unavailable");
            });
        server.ok("raw/get", "{'key': 'k'}");
      }
      await().atMost(TestServer.DEADLINE).untilAsserted(() -> server.ok("raw/get", large));
    }
  }

  @Test
  void aSlowRequestIsRefused(EmbeddedCluster cluster) throws IOException {
    try (var impatient = new TestServer(cluster, Duration.ofMillis(700))) {
      assertThat(impatient.status("POST /v1/raw/g")).isEqualTo(408);
      assertThat(impatient.status("POST /v1/raw/get HTTP/1.1\nContent-Length: 5\n\n{"))
          .isEqualTo(408);
    }
  }

  @Test
  void withoutAuthenticationOnlyLocalProgramsAreServed(EmbeddedCluster cluster) throws IOException {
    var watch = "GET /v1/watch HTTP/1.1\n";
    assertThat(api.status(watch + "Host: [::1]:8379\n\n")).isEqualTo(200);
    for (var header :
        List.of(
            "Origin: null",
            "Origin: http://localhost:3000",
            "Sec-Fetch-Site: cross-site",
            "Host: 127.0.0.1.example.com")) {
      assertThat(api.status(watch + header + "\n\n")).as(header).isEqualTo(403);
    }
    try (var exposed =
        new HttpApiServer(TestServer.config(cluster, "192.0.2.1", TestServer.DEADLINE))) {
      assertThatThrownBy(exposed::start).hasMessageContaining("only on loopback");
    }
  }

  @Test
  void anUndeterminedWriteHasAnUnknownOutcome() {
    assertThat(
            ApiException.of(new UndeterminedException("lost", null))
                .toJson()
                .path("outcome")
                .asText())
        .isEqualTo("unknown");
    assertThat(
            ApiException.of(new UnavailableException("down", null))
                .toJson()
                .path("outcome")
                .asText())
        .isEqualTo("not_applied");
  }

  @Test
  void aWatcherThatStopsReadingIsDisconnected(EmbeddedCluster cluster) throws IOException {
    for (int i = 0; i < 20; i++) {
      api.ok("txn/put", "{'key': 'big/" + i + "', 'value': '" + "x".repeat(1 << 20) + "'}");
    }
    try (var impatient = new TestServer(cluster, Duration.ofSeconds(4));
        var socket = impatient.open("GET /v1/watch?prefix=big/&snapshot=true HTTP/1.1\n\n")) {
      assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).endsWith("200");
      await()
          .atMost(TestServer.DEADLINE)
          .untilAsserted(() ->
              assertThatThrownBy(() -> socket.getOutputStream().write('\n'))
                  .isInstanceOf(IOException.class));
    }
  }
}
