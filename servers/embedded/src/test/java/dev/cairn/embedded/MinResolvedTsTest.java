package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// PD's `min-resolved-ts` in clusters that have never run a transaction.
@Tag("full")
final class MinResolvedTsTest {
  private static final Pattern VALUE = Pattern.compile("\"min_resolved_ts\" ?: ?(\\d+)");

  @Test
  void advancesForTheClusterAndForStoresWithoutLeaders() {
    try (var cluster = EmbeddedCluster.builder().stores(3).start()) {
      assertAdvances(cluster, "");
      cluster.storeIds().forEach(store -> assertAdvances(cluster, "/" + store));
    }
  }

  @Test
  void advancesOnAStoreThatAllowsNoTransactions() {
    try (var cluster = EmbeddedCluster.builder().stores(1).ttl(true).start()) {
      assertAdvances(cluster, "");
    }
  }

  private static void assertAdvances(EmbeddedCluster cluster, String suffix) {
    var uri = URI.create("http://" + cluster.pdAddresses() + "/pd/api/v1/min-resolved-ts" + suffix);
    try (var http = HttpClient.newHttpClient()) {
      var patiently = await(uri.getPath()).atMost(Duration.ofSeconds(60));
      long first = patiently.until(() -> fetch(http, uri), value -> value > 0);
      patiently.until(() -> fetch(http, uri) > first);
    }
  }

  private static long fetch(HttpClient http, URI uri) throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(uri).build();
    var value = VALUE.matcher(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
    assertThat(value.find()).isTrue();
    return Long.parseLong(value.group(1));
  }
}
