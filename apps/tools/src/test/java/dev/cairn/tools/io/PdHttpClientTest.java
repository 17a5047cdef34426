package dev.cairn.tools.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import dev.cairn.net.http.JsonHttpClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PdHttpClientTest {
  private static Throwable failureOfAChange(String header, String body) throws IOException {
    var pd = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pd.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add(header, "true");
            exchange.sendResponseHeaders(503, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
          }
        });
    pd.start();
    try (var http = JsonHttpClient.local(Duration.ofMinutes(1))) {
      var client = new PdHttpClient(List.of("127.0.0.1:" + pd.getAddress().getPort()), http);
      return catchThrowable(() -> client.send("POST", "/config", null));
    } finally {
      pd.stop(0);
    }
  }

  @Test
  void aReadThatABusyPdHasShedIsRepeated() throws IOException {
    var requests = new AtomicInteger();
    var pd = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pd.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean isBusy = requests.incrementAndGet() == 1;
            exchange.sendResponseHeaders(isBusy ? 503 : 200, 0);
            exchange.getResponseBody().write((isBusy ? "\"busy\"" : "7").getBytes(UTF_8));
          }
        });
    pd.start();
    try (var http = JsonHttpClient.local(Duration.ofMinutes(1))) {
      var client = new PdHttpClient(List.of("127.0.0.1:" + pd.getAddress().getPort()), http);
      assertThat(client.get("/leader").asInt()).isEqualTo(7);
    } finally {
      pd.stop(0);
    }
  }

  @Test
  void aChangeThatWasNotForwardedIsKnownByTheHeaderOrByTheTextOfAnOlderPd() throws IOException {
    var caveat = "may have been applied";
    assertThat(failureOfAChange("cairn-not-forwarded", "other words"))
        .hasMessageNotContaining(caveat);
    assertThat(failureOfAChange("other", "no leader: retry")).hasMessageNotContaining(caveat);
    assertThat(failureOfAChange("other", "other words")).hasMessageContaining(caveat);
  }
}
