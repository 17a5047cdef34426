package dev.cairn.net.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class JsonHttpClientTest {
  private final JsonHttpClient http = JsonHttpClient.local(Duration.ofMinutes(1));
  private final HttpServer server;
  private final HostPort address;

  JsonHttpClientTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    address = HostPort.of(server.getAddress());
  }

  @AfterEach
  void stop() {
    http.close();
    server.stop(0);
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  @Test
  void requestsReuseConnections() {
    server.createContext("/", call -> respond(call, 200, call.getRemoteAddress().toString()));

    var sockets = Stream.generate(() -> http.get(address, "/").orElseThrow()).limit(5);

    assertThat(sockets.distinct()).hasSizeLessThan(5);
  }

  @Test
  void sendReturnsAnErrorResponseAndGetDoesNot() throws IOException {
    server.createContext(
        "/",
        call -> {
          var body = new String(call.getRequestBody().readAllBytes(), UTF_8);
          respond(call, 503, call.getRequestHeaders().getFirst("Content-Type") + " " + body);
        });

    var response = http.send("PATCH", http.uri(address, "/"), "{}");

    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).isEqualTo("application/json {}");
    assertThat(http.get(address, "/")).isEmpty();
  }

  @Test
  void closingFailsTheRequestInProgressAndLaterOnes() {
    server.createContext("/", _ -> http.close());
    var uri = http.uri(address, "/");

    assertThatIOException()
        .isThrownBy(() -> http.send("GET", uri, null))
        .withMessageNotContaining("timed out");
    assertThatIOException()
        .isThrownBy(() -> http.send("GET", uri, null))
        .withMessage("the client is closed");
  }
}
