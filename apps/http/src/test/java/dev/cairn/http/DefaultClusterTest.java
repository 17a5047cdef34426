package dev.cairn.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The API on a cluster with API V1 and no TTL, like the default playground. Its GC runs early.
@CairnCluster(stores = 1, pdSettings = "schedule.gc-life-time=10s")
@Timeout(600)
@Tag("full")
final class DefaultClusterTest {
  @AutoClose private static TestServer api;

  @BeforeAll
  static void start(EmbeddedCluster cluster) throws IOException {
    var v2 = TestServer.config(cluster, "127.0.0.1", TestServer.DEADLINE);
    api =
        new TestServer(
            new HttpApiConfig(
                v2.listen(),
                v2.pd(),
                v2.tls(),
                v2.clients(),
                "",
                v2.clusterTimeout(),
                v2.requestTimeout()));
  }

  @Test
  void theExamplesOfAllRoutesThatNeedNoTtlWork() {
    var token = "";
    for (var path : api.openApi.document().get("paths").properties()) {
      if (!path.getKey().equals("/v1/raw/ttl")
          && path.getValue().findValue("example") instanceof ObjectNode example) {
        var body = example.has("token") ? example.put("token", token) : example;
        token =
            api.ok(path.getKey().substring("/v1/".length()), body.toString())
                .path("token")
                .asText(token);
      }
    }
    assertThat(token).isNotEmpty();
  }

  @Test
  void anEventSourceThatGcHasPassedIsToldOnceAndThenStopped(CairnClient client) throws IOException {
    var old = Long.toString(client.txn().timestamp() - Timestamps.ofMillis(3_600_000));
    var events =
        await()
            .atMost(TestServer.DEADLINE)
            .until(() -> firstLines("prefix=gc", old), lines -> lines.contains("event: error"));
    assertToldOfGap(events);
    assertToldOfGap(firstLines("prefix=gc&snapshot=true&from=" + old, ""));
    assertThat(api.status("GET /v1/watch?from=" + old + " HTTP/1.1\n\n")).isEqualTo(410);
  }

  private static List<String> firstLines(String query, String lastEventId) {
    var response = api.eventSource(query, lastEventId);
    try (var lines = response.body()) {
      assertThat(response.statusCode()).isEqualTo(200);
      return lines.limit(12).toList();
    }
  }

  private static void assertToldOfGap(List<String> lines) {
    int error = lines.indexOf("event: error");
    assertThat(lines.get(error + 1)).contains("watch_gap", "GC");
    var id = lines.get(error + 2).substring("id: ".length());
    assertThat(api.eventSource("prefix=gc", id).statusCode()).isEqualTo(410);
  }

  @Test
  void theServerIsReadyOnlyWhileItReachesAStore(EmbeddedCluster cluster) throws IOException {
    var ready = "GET /ready HTTP/1.1\n\n";
    assertThat(api.status(ready)).isEqualTo(200);
    long store = cluster.storeIds().getFirst();
    cluster.kill(store);
    await().atMost(TestServer.DEADLINE).until(() -> api.status(ready) == 503);
    cluster.restart(store);
    await().atMost(TestServer.DEADLINE).until(() -> api.status(ready) == 200);
  }
}
