package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class UpstreamSettingsTest {
  @Test
  void aStoreReportsItsConfiguredCapacity() {
    try (var cluster =
            EmbeddedCluster.builder()
                .stores(1)
                .storeSetting("raftstore.capacity", "700MB")
                .storeSetting("raftdb.max-open-files", "256")
                .start();
        var http = HttpClient.newHttpClient()) {
      var stores =
          HttpRequest.newBuilder(
                  URI.create("http://" + cluster.pdAddresses() + "/pd/api/v1/stores"))
              .build();
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(http.send(stores, HttpResponse.BodyHandlers.ofString()).body())
                  .containsPattern("\"capacity\" ?: ?\"700MiB\""));
    }
  }
}
