package dev.cairn.it.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Runs the installed Prometheus with the project's alert rules, scraping a cluster every second.
public final class Prometheus implements AutoCloseable {

  private final String address = "127.0.0.1:" + FreePorts.next();
  private final ExternalProgram program;

  /// Starts Prometheus with the rules file `alerts` and waits until it responds.
  public Prometheus(RealCluster cluster, Path alerts) {
    this(config(cluster, alerts));
  }

  /// Starts Prometheus with any configuration.
  public Prometheus(String config) {
    this(ExternalProgram.home("prometheus"), config);
  }

  private Prometheus(Path home, String config) {
    this(home, write(home.resolve("prometheus.yml"), config));
  }

  /// Starts Prometheus with an existing configuration file.
  public Prometheus(Path config) {
    this(ExternalProgram.home("prometheus"), config);
  }

  private Prometheus(Path home, Path config) {
    program =
        ExternalProgram.start(
            home,
            "prometheus",
            "--config.file=" + config,
            "--storage.tsdb.path=" + home.resolve("data"),
            "--web.listen-address=" + address);
    RealCluster.awaiting("Prometheus responds")
        .failFast("Prometheus has ended", program::hasExited)
        .ignoreException(UncheckedIOException.class)
        .until(() -> !callApi("query?query=up").isEmpty());
  }

  private static Path write(Path file, String text) {
    try {
      return Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String config(RealCluster cluster, Path alerts) {
    return """
    global: {scrape_interval: 1s, evaluation_interval: 1s}
    rule_files: [%s]
    scrape_configs:
      - {job_name: cairn-pd, static_configs: [{targets: [%s]}]}
      - {job_name: cairn-store, static_configs: [{targets: [%s]}]}
    """
        .formatted(alerts.toAbsolutePath(), targets(cluster.pds()), targets(cluster.stores()));
  }

  /// The status addresses, separated by commas.
  public static String targets(List<Member> members) {
    return String.join(", ", members.stream().map(Member::statusAddress).toList());
  }

  /// The series that a query returns.
  public JsonNode query(String expression) {
    return callApi("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
        .path("result");
  }

  /// The loaded rules of all groups.
  public JsonNode rules() {
    var rules = JsonNodeFactory.instance.arrayNode();
    callApi("rules").path("groups").forEach(group -> group.path("rules").forEach(rules::add));
    return rules;
  }

  /// Throws [IllegalStateException] if the API returns an error.
  private JsonNode callApi(String path) {
    var response = Http.get("http://" + address + "/api/v1/" + path).json();
    if (!response.path("status").asText().equals("success")) {
      throw new IllegalStateException(path + ": " + response);
    }
    return response.path("data");
  }

  @Override
  public void close() {

    program.close();
  }
}
