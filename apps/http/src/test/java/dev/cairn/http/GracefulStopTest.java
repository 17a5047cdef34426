package dev.cairn.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.client.ApiVersion;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@CairnCluster(stores = 1, apiVersion = ApiVersion.V2)
@Tag("full")
@Timeout(600)
final class GracefulStopTest {
  @Test
  void aRunningRequestFinishesAndANewOneIsRefused(EmbeddedCluster cluster) throws IOException {
    var get =
        "POST /v1/raw/get HTTP/1.1\r\nContent-Length: 11\r\n\r\n{\"key\":\"k\"}".getBytes(UTF_8);
    try (var api = new TestServer(cluster, TestServer.DEADLINE);
        var running = api.open("");
        var late = api.open("");
        var watch = api.open("");
        var eventSource = api.open("")) {
      // In Base64, this is more than the sockets can hold.
      api.ok("raw/put", "{'key': 'k', 'value': {'base64': '" + "A".repeat(7 << 20) + "'}}");
      running.setReceiveBufferSize(1 << 17);
      running.getOutputStream().write(get);
      assertThat(running.getInputStream().readNBytes(12)).asString(UTF_8).endsWith("200");

      var stop = Thread.ofPlatform().daemon().start(api::stopServer);
      await().atMost(TestServer.DEADLINE).until(stop::getState, Thread.State.TIMED_WAITING::equals);
      late.getOutputStream().write(get);

      assertThat(late.getInputStream().readAllBytes())
          .asString(UTF_8)
          .contains("503", "is stopping", "not_applied");
      assertThat(resume(watch, "*/*")).startsWith("HTTP/1.1 503");
      assertThat(resume(eventSource, "text/event-stream"))
          .startsWith("HTTP/1.1 200")
          .contains("event: error", "is stopping", "\nid: 5@1\n");
      assertThat(running.getInputStream().readAllBytes().length).isGreaterThan(7 << 20);
      await().atMost(TestServer.DEADLINE).until(() -> !stop.isAlive());
    }
  }

  private static String resume(Socket socket, String accept) throws IOException {
    var request = "GET /v1/watch HTTP/1.1\r\nLast-Event-ID: 5@1\r\nAccept: " + accept + "\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(UTF_8));
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }
}
