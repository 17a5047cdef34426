package dev.cairn.gateway.otlp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Clock;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Decoded;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import dev.cairn.gateway.storage.Content;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.GatewayClock;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.gateway.storage.KeptLimits;
import dev.cairn.gateway.storage.LatestValues;
import dev.cairn.gateway.storage.OtlpStore;
import dev.cairn.gateway.storage.ReadingWriter;
import dev.cairn.gateway.storage.Retention;
import dev.cairn.gateway.storage.Tally;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// From an export to the served series, with a clock that the test moves.
@Tag("full")
final class OtlpSeriesTest {
  @AutoClose
  private static final EmbeddedCluster CLUSTER = EmbeddedCluster.builder().stores(1).start();

  private final long now = Reading.toNanos(Instant.now());
  private final DeviceStore store =
      new DeviceStore(CLUSTER.client().raw(), UUID.randomUUID() + "/");
  private long elapsed;
  private final GatewayClock clock =
      new GatewayClock(
          new Clock() {
            @Override
            public long monotonicNanos() {
              return elapsed;
            }

            @Override
            public long wallMillis() {
              return (now + elapsed) / 1_000_000;
            }
          });
  private final Inbox inbox = new Inbox(clock);
  private GatewayConfig config;
  private LatestValues latest;
  private ReadingWriter writer;

  private void start(String settings) throws IOException, InterruptedException {
    config =
        GatewayConfig.of(
            ConfigSource.toml(
                "test", "otlp.addr = 'a:1'\notlp.series-timeout = '10s'\n" + settings));
    latest = new LatestValues(config, Set.of("opcua"));
    var metrics = new PrometheusRegistry();
    var retention =
        new Retention(config.retention(), new KeptLimits(config.kept(), metrics), clock);
    writer = new ReadingWriter(inbox, latest, new Tally(metrics), retention, clock);
    writer.step(store);
    write(Content.NONE);
  }

  private void write(Content content) throws IOException, InterruptedException {
    inbox.put(Inbox.Message.of("test", content, 0, () -> {}));
    writer.step(store);
  }

  private void pass(int steps, int seconds) throws IOException, InterruptedException {
    for (int i = 0; i < steps; i++) {
      elapsed += TimeUnit.SECONDS.toNanos(seconds);
      write(Content.NONE);
    }
  }

  /// Returns what the sender is told.
  private String export(int pid, String... metrics) throws IOException, InterruptedException {
    var json =
        """
        {'resourceMetrics': [{'resource': {'attributes': [
          {'key': 'service.name', 'value': {'stringValue': 'oven'}},
          {'key': 'device.id', 'value': {'stringValue': 'd'}},
          {'key': 'process.pid', 'value': {'intValue': '%d'}}]},
          'scopeMetrics': [{'metrics': [%s]}]}]}\
        """
            .formatted(pid, String.join(",", metrics));
    var content =
        OtlpReadings.convert(
            OtlpJson.parse(json.replace('\'', '"').getBytes(UTF_8)), config.otlp(), clock.now());
    write(content);
    return content.rejections().count() + " " + content.rejections().message();
  }

  private static String gauge(String name, String unit, long nanos, String fields) {
    return "{'name': '%s', 'unit': '%s', 'gauge': {'dataPoints': [{'timeUnixNano': '%d', %s}]}}"
        .formatted(name, unit, nanos, fields);
  }

  private static String histogram(long nanos, String fields) {
    return "{'name': 'a.b', 'histogram': {'dataPoints': [{'timeUnixNano': %d, 'count': 5, 'sum': 9, %s}]}}"
        .formatted(nanos, fields);
  }

  private List<String> served() {
    return latest
        .format()
        .toStringUtf8()
        .replaceAll("device=\"d\",|otel_id=\"\\w+\",|,?service_name=\"oven\",?", "")
        .replace(",}", "}")
        .lines()
        .toList();
  }

  @Test
  void resourcesStayApartAndAPointThatCannotBeServedIsRejectedAlone()
      throws IOException, InterruptedException {
    start("");
    var list =
        "'asInt': 1, 'attributes': [{'key': 'tags', 'value': {'arrayValue': {'values': [{'intValue': 1}, {'boolValue': true}]}}}]";
    var delta =
        "{'name': 'n', 'sum': {'aggregationTemporality': 1, 'dataPoints': [{'timeUnixNano': 1}]}}";
    assertThat(export(1, delta, gauge("g", "s", now, list), gauge("g", "ms", now, list)))
        .startsWith("2 ")
        .contains("delta temporality", "unit");
    assertThat(export(2, gauge("g", "s", now, list))).isEqualTo("0 ");
    assertThat(served()).containsExactly("g{tags=\"[1,true]\"} 1.0", "g{tags=\"[1,true]\"} 1.0");
    assertThat(latest.format().toStringUtf8().lines()).doesNotHaveDuplicates();
    assertThat(new OtlpStore(store).devicesOf("oven")).containsExactly("d");
    assertThat(new OtlpStore(store).devicesOf("other")).isEmpty();
    start("otlp.device-attributes = ['other']");
    assertThat(export(1, gauge("g", "s", now, list))).contains("otlp.device-attributes");
  }

  @Test
  void aHistogramIsWholeOrAbsentAndTheSenderLearnsTheSetting()
      throws IOException, InterruptedException {
    var larger = "'explicitBounds': [1, 2], 'bucketCounts': [2, 2, 1]";
    long time = now;
    for (var setting : List.of("max-series = 4", "max-series-per-device = 4")) {
      start(setting);
      export(1, histogram(++time, "'explicitBounds': [7], 'bucketCounts': [2, 3]"));
      export(1, histogram(++time, "'explicitBounds': [1], 'bucketCounts': [2, 3]"));
      assertThat(served())
          .containsExactly(
              "a_b_bucket{le=\"1.0\"} 2.0",
              "a_b_bucket{le=\"+Inf\"} 5.0",
              "a_b_count{} 5.0",
              "a_b_sum{} 9.0");
      assertThat(export(1, histogram(++time, larger))).startsWith("1 ").contains(setting);
      assertThat(served()).isEmpty();
    }
    start("otlp.max-export-values = 4");
    assertThat(export(1, histogram(++time, larger))).contains("otlp.max-export-values = 4");
  }

  @Test
  void aPointWithoutAValueEndsItsSeriesAndARetryDoesNotReviveThem()
      throws IOException, InterruptedException {
    start("");
    var point = histogram(now, "'bucketCounts': [5]");
    export(1, point);
    assertThat(served()).hasSize(3);
    export(1, histogram(now + 1, "'flags': 1"));
    start("");
    export(1, point);
    assertThat(served()).isEmpty();
    export(1, histogram(now + 2, "'bucketCounts': [5]"));
    assertThat(served()).hasSize(3);
  }

  @Test
  void silenceEndsASeriesButNeitherAnOutageNorASlowClockDoes()
      throws IOException, InterruptedException {
    start("");
    var point = gauge("g", "", 1, "'asDouble': 2");
    assertThat(export(1, point)).startsWith("1 ").contains("retention");
    start("");
    pass(1, 3_600);
    pass(2, 3);
    assertThat(served()).containsExactly("g{} 2.0");
    pass(1, 3);
    export(1, point);
    assertThat(served()).isEmpty();
    assertThat(latest.seriesCount()).isZero();
  }

  @Test
  void theOtlpSeriesOfTheEarlierFormatEndAndThoseOfOtherSourcesStay()
      throws IOException, InterruptedException {
    start("");
    var values = List.of(new Reading.Value(new Series("g", Map.of()), 1));
    for (var reading :
        List.of(
            Reading.of("d", now, values),
            Reading.of("gone", now, values),
            Reading.of("opcua", now, values),
            new Reading("mqtt", now, 7, values))) {
      var original = new DeviceMessage("", new byte[0], reading.time(), false);
      write(new Content.Mapped(original, Decoded.of(reading)));
    }
    start("");
    export(1, gauge("g", "", now + 1, "'asInt': 2"));
    assertThat(served()).hasSize(4).contains("g{} 2.0").doesNotContain("g{device=\"d\"} 1.0");
    pass(4, 3);
    assertThat(served()).containsExactly("g{device=\"mqtt\"} 1.0", "g{device=\"opcua\"} 1.0");
  }

  @Test
  void aDeviceStaysWithinOneRawValueWhateverTheSettings() throws IOException, InterruptedException {
    start("");
    var fields =
        "'asInt': 1, 'attributes': [{'key': 'k', 'value': {'stringValue': '"
            + "\\u0001".repeat(900)
            + "'}}]";
    var metrics = new String[1_600];
    Arrays.setAll(metrics, i -> gauge("g" + i, "", now, fields));
    assertThat(export(1, metrics)).contains("fixed limit of 4 MiB");
    assertThat(latest.seriesCount()).isBetween(700, 800);
  }
}
