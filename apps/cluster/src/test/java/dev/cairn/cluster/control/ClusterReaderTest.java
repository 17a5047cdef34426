package dev.cairn.cluster.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterReaderTest {
  /// Reads a PD whose list of stores fails.
  private static ClusterState read(String bootstrapTime) throws IOException {
    var pd = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pd.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var path = exchange.getRequestURI().getPath();
            var body =
                path.endsWith("/cluster/status")
                    ? "{\"raft_bootstrap_time\": \"" + bootstrapTime + "\"}"
                    : "[]";
            exchange.sendResponseHeaders(path.endsWith("/stores") ? 500 : 200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
          }
        });
    pd.start();
    try (var http = JsonHttpClient.local(Duration.ofMinutes(1))) {
      var client = new PdHttpClient(List.of("127.0.0.1:" + pd.getAddress().getPort()), http);
      return new ClusterReader(client, http).read();
    } finally {
      pd.stop(0);
    }
  }

  @Test
  void aFailedListMeansNoStoresOnlyBeforeTheBootstrap() throws IOException {
    assertThat(read("0001-01-01T00:00:00Z"))
        .isEqualTo(new ClusterState("", List.of(), 0, 0, List.of()));
    assertThat(read("2020-01-01T00:00:00Z").outage()).startsWith("PD rejected the request");
  }
}
