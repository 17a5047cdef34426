package dev.cairn.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.client.CairnClient;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.http.wire.Json;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// A server for an embedded cluster, and its caller. Every response is checked against the OpenAPI
/// document.
final class TestServer implements AutoCloseable {
  static final Duration DEADLINE = Duration.ofMinutes(2);

  final OpenApi openApi;
  private final HttpApiServer server;
  private final URI url;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  TestServer(EmbeddedCluster cluster, Duration requestTimeout) throws IOException {
    this(config(cluster, "127.0.0.1", requestTimeout));
  }

  TestServer(HttpApiConfig config) throws IOException {
    server = new HttpApiServer(config);
    url = URI.create(server.start());
    openApi =
        new OpenApi(
            new ObjectMapper().readTree(HttpApiServer.class.getResourceAsStream("openapi.json")));
  }

  static HttpApiConfig config(EmbeddedCluster cluster, String host, Duration requestTimeout) {
    var pd = cluster.pdAddresses();
    return new HttpApiConfig(
        new HostPort(host, 0),
        List.of(pd),
        Tls.NONE,
        members ->
            CairnClient.builder(String.join(",", members))
                .timeout(DEADLINE)
                .connectTimeout(DEADLINE)
                .requestTimeout(DEADLINE),
        "DEFAULT",
        DEADLINE,
        requestTimeout);
  }

  /// Apostrophes in `body` stand for quotes.
  JsonNode post(String route, String body) {
    var request =
        HttpRequest.newBuilder(url.resolve("/v1/" + route))
            .POST(BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    var response = http.sendAsync(request, BodyHandlers.ofByteArray()).join();
    assertThat(response.headers().firstValueAsLong("Retry-After").isPresent())
        .as("Retry-After with status %d", response.statusCode())
        .isEqualTo(response.statusCode() == 503);
    var json = Json.parse(response.body());
    var schema =
        response.statusCode() == 200
            ? openApi.response(request.uri().getPath())
            : openApi.schema("Error");
    assertThat(openApi.matches(schema, json)).as("%s fits %s", json, schema).isTrue();
    return json;
  }

  JsonNode ok(String route, String body) {
    var json = post(route, body);
    assertThat(json.has("error")).as("%s: %s", route, json).isFalse();
    return json;
  }

  String error(String route, String body) {
    return post(route, body).path("error").asText();
  }

  Stream<String> watch(String query, String lastEventId) {
    return http.sendAsync(watchRequest(query, lastEventId).build(), BodyHandlers.ofLines())
        .join()
        .body();
  }

  /// The request of a standard EventSource.
  HttpResponse<Stream<String>> eventSource(String query, String lastEventId) {
    return http.sendAsync(
            watchRequest(query, lastEventId).header("Accept", "text/event-stream").build(),
            BodyHandlers.ofLines())
        .join();
  }

  private HttpRequest.Builder watchRequest(String query, String lastEventId) {
    return HttpRequest.newBuilder(url.resolve("/v1/watch?" + query))
        .header("Last-Event-ID", lastEventId);
  }

  /// Sends bytes, in which a line break stands for CR LF.
  Socket open(String text) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), url.getPort());
    socket.setSoTimeout((int) DEADLINE.toMillis());
    socket.getOutputStream().write(text.replace("\n", "\r\n").getBytes(ISO_8859_1));
    return socket;
  }

  int status(String text) throws IOException {
    try (var socket = open(text)) {
      return Integer.parseInt(
          new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
    }
  }

  void stopServer() {
    server.close();
  }

  @Override
  public void close() {
    http.shutdownNow();
    server.close();
  }
}
