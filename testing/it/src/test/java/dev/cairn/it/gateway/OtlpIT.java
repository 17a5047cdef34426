package dev.cairn.it.gateway;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.gateway.Gateway;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.Prometheus;
import dev.cairn.net.port.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A gateway between OTLP clients and Prometheus.
final class OtlpIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(1);

  private static final Path PYTHON =
      Path.of(
          System.getProperty(
              "it.otel-python",
              System.getProperty("user.home") + "/.cache/cairn/otel-venv/bin/python"));

  private final String status = "127.0.0.1:" + FreePorts.next();
  private final int port = FreePorts.next();

  @TempDir private Path dir;
  @AutoClose private Gateway gateway;
  @AutoClose private Prometheus prometheus;

  static boolean isInstalled() {
    return Files.isExecutable(PYTHON) && ExternalProgram.isInstalled("prometheus");
  }

  private void start(String otlp) throws Exception {
    var config =
        "status-addr = '%s'\ncairn = { pd = ['%s'], prefix = '%s/' }\n[otlp]\naddr = '127.0.0.1:%d'\n%s"
            .formatted(status, CLUSTER.cluster().pdAddresses(), UUID.randomUUID(), port, otlp);
    Files.writeString(dir.resolve("gateway.toml"), config);
    gateway =
        new Gateway(
            GatewayConfig.of(ConfigSource.toml("gateway", config)),
            new Mapping(ConfigSource.toml("mapping", "")));
    gateway.start();
    awaiting("readiness").until(() -> Http.get("http://" + status + "/ready").status() == 200);
  }

  @Test
  @EnabledIf(
      value = "isInstalled",
      disabledReason =
          "needs prometheus, and otlp/requirements.txt in ~/.cache/cairn/otel-venv or for -Dit.otel-python")
  void prometheusComputesRatesAndQuantilesAcrossRestartsOfThePythonSdk() throws Exception {
    start("series-timeout = '5s'");
    prometheus =
        new Prometheus(
            "scrape_configs: [{job_name: gateway, scrape_interval: 200ms, static_configs: [{targets: ['"
                + status
                + "']}]}]");
    try (var first = exporter("grpc", "a");
        var replica = exporter("http", "b")) {
      make(first, "a", 100);
      make(replica, "b", 200);
      awaitValue("sum(parts_made_total{service_name='oven'})", 300);
    }
    try (var same = exporter("http", "a");
        var other = exporter("grpc", "c")) {
      make(same, "a", 40);
      make(other, "c", 60);
      // The instance b ends.
      awaitValue("sum(parts_made_total{service_name='oven'})", 100);
      awaitValue("count(cycle_bucket)", 8);
      // Prometheus extrapolates by up to 1.1 intervals at each end, which is then at most 10%.
      awaitValue("min(count_over_time(parts_made_total[1h])) >= bool 24", 1);
    }
    assertThat(value("sum(resets(parts_made_total[1h]))")).isOne();
    assertThat(value("sum(increase(parts_made_total[1h]))")).isBetween(399.9, 440.0);
    assertThat(value("sum(rate(parts_made_total[1h])) * 3600")).isBetween(399.9, 440.0);
    assertThat(value("histogram_quantile(0.75, sum by (le) (rate(cycle_bucket[1h])))"))
        .isBetween(49.0, 61.0);
    var history =
        Command.cairn(
            List.of("gateway", "history", "oven", "--config=" + dir.resolve("gateway.toml")));
    assertThat(history.checkedOutput())
        .contains(
            "parts_made_total\t200.0\t{\"device\":\"b\"",
            "parts_made_total\t60.0\t{\"device\":\"c\"");
  }

  @Test
  void httpIsServedInBothVersionsWithTlsAndAToken() throws Exception {
    var openssl = new Openssl(dir);
    openssl.issue("server", "server");
    Files.writeString(dir.resolve("token"), "secret");
    start(
        "max-export-size = '1KiB'\ntoken-path = 'DIR/token'\ntls = { cert-path = 'DIR/server.pem', key-path = 'DIR/server.key' }"
            .replace("DIR", dir.toString()));
    var export =
        """
        {"resourceMetrics": [{"resource": {"attributes": [{"key": "device.id", "value": {"stringValue": "d"}}]},
          "scopeMetrics": [{"metrics": [{"name": "g", "gauge": {"dataPoints": [{"timeUnixNano": "1", "asInt": "7"}]}}]}]}]}\
        """;
    for (var version : HttpClient.Version.values()) {
      try (var client =
          HttpClient.newBuilder()
              .version(version)
              .sslContext(openssl.sslContext("server"))
              .build()) {
        assertThat(post(client, "metrics", "wrong", export)).startsWith("401 ");
        assertThat(post(client, "traces", "secret", export))
            .startsWith("404 ")
            .contains("only metrics");
        assertThat(post(client, "metrics", "secret", export + "{}")).startsWith("400 ");
        assertThat(post(client, "metrics", "secret", export + " ".repeat(1_024)))
            .startsWith("413 ")
            .contains("otlp.max-export-size");
        assertThat(post(client, "metrics", "secret", export))
            .startsWith("200 ")
            .contains("\"rejectedDataPoints\":\"1\"", "retention");
      }
    }
    assertThat(Http.get("http://" + status + "/metrics").body())
        .containsPattern("\ng\\{device=\"d\",otel_id=\"\\w+\"} 7.0");
  }

  @Test
  void anExportIsToBeRetriedUntilTheClustersTimeIsKnown() {
    var config =
        "status-addr = '%s'\ncairn.pd = ['127.0.0.1:%d']\notlp.addr = '127.0.0.1:%d'"
            .formatted(status, FreePorts.next(), port);
    gateway =
        new Gateway(
            GatewayConfig.of(ConfigSource.toml("gateway", config)),
            new Mapping(ConfigSource.toml("mapping", "")));
    gateway.start();
    var response = Http.post("http://127.0.0.1:" + port + "/v1/metrics", "{}");
    assertThat(response.status()).isEqualTo(503);
    assertThat(response.body()).contains("retry later");
  }

  /// Sends JSON with gzip and without a length.
  private String post(HttpClient client, String signal, String token, String json)
      throws IOException, InterruptedException {
    var body = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(body)) {
      gzip.write(json.getBytes(UTF_8));
    }
    var request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/v1/" + signal))
            .headers(
                "authorization",
                "Bearer " + token,
                "content-type",
                "application/json",
                "content-encoding",
                "gzip")
            .POST(
                HttpRequest.BodyPublishers.ofInputStream(
                    () -> new ByteArrayInputStream(body.toByteArray())));
    var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.version()).isEqualTo(client.version());
    return response.statusCode() + " " + response.body();
  }

  private ExternalProgram exporter(String protocol, String instance) {
    var builder =
        new ProcessBuilder(
            PYTHON.toString(),
            "src/test/resources/otlp/exporter.py",
            protocol,
            "" + port,
            instance);
    builder.environment().put("no_proxy", "127.0.0.1");
    return ExternalProgram.start(builder);
  }

  private void make(ExternalProgram exporter, String instance, int parts) {
    var device = "{device='" + instance + "'}";
    awaitValue("parts_made_total" + device, 0);
    awaitValue("cycle_count" + device, 1);
    exporter.send(parts + "\n");
    awaitValue("parts_made_total" + device, parts);
    awaitValue("cycle_count" + device, parts + 1);
  }

  private void awaitValue(String query, double expected) {
    awaiting(query).untilAsserted(() -> assertThat(value(query)).isEqualTo(expected));
  }

  private double value(String query) {
    return prometheus.query(query).at("/0/value/1").asDouble(Double.NaN);
  }
}
