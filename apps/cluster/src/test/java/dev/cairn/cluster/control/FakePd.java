package dev.cairn.cluster.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// PD's HTTP API with fixed responses, in which `'` stands for `"`. Any other route gives `[]`.
final class FakePd implements AutoCloseable {
  /// Fails a request.
  static final String ERROR = "'error'";

  static final String NOT_FOUND = "'not found'";

  final Map<String, String> responses = new ConcurrentHashMap<>();
  final List<String> changes = new CopyOnWriteArrayList<>();
  final JsonHttpClient http = JsonHttpClient.local(Duration.ofMinutes(1));
  final PdHttpClient client;
  private final HttpServer server;

  FakePd() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var path = exchange.getRequestURI().getPath().replace("/pd/api/v1", "");
            if (!exchange.getRequestMethod().equals("GET")) {
              changes.add(
                  path
                      + " "
                      + new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                          .replace('"', '\''));
            }
            var body = responses.getOrDefault(path, "[]");
            exchange.sendResponseHeaders(
                body.equals(ERROR) ? 500 : body.equals(NOT_FOUND) ? 404 : 200, 0);
            exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
          }
        });
    server.start();
    client = new PdHttpClient(List.of("127.0.0.1:" + server.getAddress().getPort()), http);
  }

  HostPort address() {
    return new HostPort("127.0.0.1", server.getAddress().getPort());
  }

  @Override
  public void close() {
    http.close();
    server.stop(0);
  }
}
