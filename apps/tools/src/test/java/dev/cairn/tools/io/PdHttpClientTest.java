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
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class PdHttpClientTest {
  private final List<HttpServer> members = new ArrayList<>();
  @AutoClose private final JsonHttpClient http = JsonHttpClient.local(Duration.ofMinutes(1));

  private record Reply(int status, String header, String body) {}

  @AfterEach
  void stopMembers() {
    members.forEach(member -> member.stop(0));
  }

  /// Starts a member that sends these replies in order, and returns its address.
  private String member(Reply... replies) throws IOException {
    var remaining = List.of(replies).iterator();
    var pd = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pd.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var reply = remaining.next();
            exchange.getResponseHeaders().add(reply.header(), "true");
            exchange.sendResponseHeaders(reply.status(), 0);
            exchange.getResponseBody().write(reply.body().getBytes(UTF_8));
          }
        });
    pd.start();
    members.add(pd);
    return "127.0.0.1:" + pd.getAddress().getPort();
  }

  private static Reply reply(int status, String body) {
    return new Reply(status, "other", body);
  }

  private Throwable failureOfAChange(Reply reply) throws IOException {
    var client = new PdHttpClient(List.of(member(reply)), http);
    return catchThrowable(() -> client.send("POST", "/config", null));
  }

  @Test
  void aReadThatABusyPdHasShedIsRepeated() throws IOException {
    var pd = member(reply(503, "\"busy\""), reply(200, "7"));
    assertThat(new PdHttpClient(List.of(pd), http).get("/leader").asInt()).isEqualTo(7);
  }

  @Test
  void regionsArePassedOnBeforeTheirListEndsAndATruncatedListIsAnError() throws IOException {
    var list = "{\"count\": 3, \"regions\": [{\"id\": 1, \"peers\": []}, {\"id\": 2}, ";
    var client = new PdHttpClient(List.of(member(reply(503, "\"busy\""), reply(200, list))), http);
    var ids = new ArrayList<Integer>();
    assertThat(
            catchThrowable(
                () -> client.forEachRegion("/regions", one -> ids.add(one.path("id").asInt()))))
        .hasMessageContaining("cannot read PD's response to /regions");
    assertThat(ids).containsExactly(1, 2);
  }

  @Test
  void aFollowerThatCannotReachTheLeaderIsSkipped() throws IOException {
    var failed = reply(500, "Status: 500\nDescription: Internal Server Error\n");
    var client = new PdHttpClient(List.of(member(failed), member(reply(200, "7"))), http);
    assertThat(client.get("/leader").asInt()).isEqualTo(7);
    assertThat(failureOfAChange(failed)).hasMessageContainingAll("500", "may have been applied");
    assertThat(failureOfAChange(reply(500, "\"no\""))).hasMessage("PD rejected the request: no");
  }

  @Test
  void aChangeThatWasNotForwardedIsKnownByTheHeader() throws IOException {
    var caveat = "may have been applied";
    assertThat(failureOfAChange(new Reply(503, "cairn-not-forwarded", "other words")))
        .hasMessageNotContaining(caveat);

    assertThat(failureOfAChange(reply(503, "other words"))).hasMessageContaining(caveat);
  }
}
