package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadinessClientTest {
  private final ReadinessClient client =
      new ReadinessClient(new PdTls(Tls.NONE, null, SystemEnv.create().loops()), new ManualClock());

  /// What the client makes of a node that responds so.
  private NodeReadiness fetch(int status, String body) throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/ready",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    try {
      // A stall of the test machine may exceed the client's timeout.
      return await()
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> client.fetch("127.0.0.1:" + server.getAddress().getPort()).join(),
              result -> !"no response within 2 s".equals(result.error()));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aFailedCheckIsAWarningUnlessItCounts() throws IOException {
    var readiness =
        fetch(
            503,
            """
            {"ready": false, "subsystems": {
              "disk": {"a": {"ready": true, "counts": true, "message": ""},
                       "b": {"ready": false, "counts": false, "message": "slow"}},
              "raft": {"c": {"ready": false, "counts": true, "message": "stuck"}}}}
            """);
    assertThat(readiness.ready()).isFalse();
    assertThat(readiness.checks())
        .containsExactly(
            new NodeReadiness.Check("a", "ok", "", false),
            new NodeReadiness.Check("b", "warn", "slow", false),
            new NodeReadiness.Check("c", "fail", "stuck", true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ok", "[1]", "{\"ready\": \"yes\"}"})
  void anotherKindOfResponseIsNotTakenForReady(String body) throws IOException {
    var readiness = fetch(200, body);
    assertThat(readiness.ready()).isNull();
    assertThat(readiness.error()).contains("not a readiness report");
  }

  @Test
  void anOversizedResponseIsDropped() throws IOException {
    assertThat(fetch(200, " ".repeat(1 << 20)).error()).contains("exceeds");
  }

  @Test
  void aNodeThatNeverRespondsTimesOut() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(client.fetch("127.0.0.1:" + silent.getLocalPort()).join().error())
          .isEqualTo("no response within 2 s");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "no port", ":1", "127.0.0.1:99999", "127.0.0.1:1/path", "user@127.0.0.1:1"})
  void aMalformedAddressIsReportedAtOnce(String address) {
    assertThat(client.fetch(address).resultNow().error())
        .containsAnyOf("not host:port", "invalid address");
  }
}
