package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the dashboard's history records of real stores that share one JVM.
@Tag("full")
final class DashboardHistoryTest {
  private static final int SERIES_STEP_SECONDS = 5;
  private static final int HEAT_STEP_SECONDS = 10;

  @AutoClose private final EmbeddedCluster cluster = EmbeddedCluster.builder().stores(3).start();

  @Test
  void requestsAreCountedOnceAndAKilledLeaderIsARecovery() throws IOException {
    cluster.splitAt("m");
    eventually(() -> assertThat(get("series").get("readOps")).anyMatch(JsonNode::isNumber));
    var raw = cluster.client().raw();
    raw.put("warm-up", "v");
    for (int i = 0; i < 200; i++) {
      raw.put("x" + i, "v".repeat(1000));
      raw.get("x" + i);
      raw.get("x" + i);
    }
    eventually(() -> {
      var series = get("series");
      assertThat(SERIES_STEP_SECONDS * sum(series.get("writeOps")))
          .isCloseTo(200, withinPercentage(10));
      assertThat(SERIES_STEP_SECONDS * sum(series.get("readOps")))
          .as("read requests")
          .isCloseTo(400, withinPercentage(10));
      assertThat(SERIES_STEP_SECONDS * sum(series.get("readBytes")))
          .isCloseTo(400_000, withinPercentage(10));
      assertThat(SERIES_STEP_SECONDS * sum(series.get("writeBytes")))
          .isCloseTo(200_000, withinPercentage(10));
      assertThat(sum(series.get("writeP99"))).isPositive();
      assertThat(HEAT_STEP_SECONDS * sum(get("heatmap").get("readKeys")))
          .as("reads in the heat map")
          .isCloseTo(400, withinPercentage(10));
    });
    assertThat(get("heatmap").get("keys").findValuesAsText("text")).containsExactly("", "m", "");

    var region = Long.toString(cluster.rawRegions().regionOf("x"));
    var killed = Long.toString(cluster.killLeader("x"));
    eventually(() -> {
      var events = get("events");
      assertThat(events.findValuesAsText("kind")).contains("store-failed", "leaders-moved");
      assertThat(events.get("recoveries"))
          .anySatisfy(row -> {
            assertThat(row.get("region").asText()).isEqualTo(region);
            assertThat(row.get("from").asText()).isEqualTo(killed);
            assertThat(row.get("to").asText()).isNotEqualTo(killed);
            assertThat(row.get("cause").asText()).isEqualTo("store failure");
            assertThat(row.get("state").asText()).isEqualTo("recovered");
          });
    });
    assertThat(HEAT_STEP_SECONDS * sum(get("heatmap").get("writeKeys")))
        .isCloseTo(201, withinPercentage(3));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(assertion);
  }

  private JsonNode get(String view) throws IOException {
    var url = "http://" + cluster.pdAddresses() + "/dashboard/api/" + view + "?minutes=15";
    try (var body = URI.create(url).toURL().openStream()) {
      return new ObjectMapper().readTree(body);
    }
  }

  private static double sum(JsonNode numbers) {
    return numbers.isArray()
        ? numbers.valueStream().mapToDouble(DashboardHistoryTest::sum).sum()
        : numbers.asDouble();
  }
}
