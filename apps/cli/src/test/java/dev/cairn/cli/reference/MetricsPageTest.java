package dev.cairn.cli.reference;

import static dev.cairn.cli.reference.GeneratedPage.escape;
import static dev.cairn.cli.reference.GeneratedPage.header;
import static dev.cairn.cli.reference.GeneratedPage.row;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.internal.MicrometerMetrics;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.routing.ClientMetrics.RetryLevel;
import dev.cairn.gateway.Gateway;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.http.HttpMetrics;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates `docs/reference/metrics.md` from what a store, PD and a client register, and checks
/// that it is current.
final class MetricsPageTest {
  private static final GeneratedPage PAGE = new GeneratedPage("docs/reference/metrics.md");

  /// The template describes these, so that the page is the same on every system.
  private static final Set<String> LINUX_ONLY =
      Set.of("process_resident_memory_bytes", "process_virtual_memory_bytes");

  /// The name of a metric in the source code, or the start of a computed name.
  private static final Pattern DECLARED_NAME =
      Pattern.compile("(?<=\\.name\\(\")\\w+|(?<=\")cairn\\.client\\.[\\w.]+");

  private static final String STORE_CONFIG =
      """
      [server]
      addr = "127.0.0.1:0"
      status-addr = "127.0.0.1:0"
      shutdown-wait = "0s"
      [raft-engine]
      target-file-size = "1MiB"
      """;

  private static List<Metric> store;
  private static List<Metric> pd;
  private static List<Metric> gateway;
  private static List<Metric> http;

  private record Metric(String name, String type, Set<String> labels, String help) {
    static Metric of(MetricFamilyDescriptor family) {
      var suffix =
          switch (family.getType()) {
            case COUNTER -> "_total";
            case INFO -> "_info";
            default -> "";
          };
      return new Metric(
          family.getPrometheusName() + suffix,
          family.getType().name(),
          family.getLabelNames(),
          family.getMetadata().getHelp());
    }

    static Metric of(Meter.Id meter) {
      var tags = Set.copyOf(meter.getTags().stream().map(Tag::getKey).toList());
      return new Metric(meter.getName(), meter.getType().name(), tags, meter.getDescription());
    }

    String toRow() {
      assertThat(help).as("the help of %s", name).isNotBlank();
      return row(
          "`" + name + "`",
          type.toLowerCase(Locale.ROOT).replace('_', ' '),
          labels.stream().sorted().map(label -> "`" + label + "`").collect(joining(", ")),
          escape(help));
    }
  }

  @BeforeAll
  static void readTheRegistriesOfBothServers(@TempDir Path dir)
      throws ReflectiveOperationException {
    var env = SystemEnv.create();
    var pdRegistry = new AtomicReference<PrometheusRegistry>();
    var pdConfig = PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0");
    var config =
        ConfigBinder.bind(StoreServerConfig.DEFAULT, ConfigSource.toml("store.toml", STORE_CONFIG))
            .withDataDir(dir.resolve("store"));
    try (var pdServer =
            ScopedValue.where(PdRegistryProbe.RECEIVER, pdRegistry::set)
                .call(() -> PdServer.start(env, pdConfig));
        var storeServer =
            StoreServer.start(env, config.withPdEndpoints(List.of(pdServer.clientAddress())))) {
      pd = registered(pdRegistry.get());
      store = registered((PrometheusRegistry) field(field(storeServer, "context"), "metrics"));
    }
  }

  @BeforeAll
  static void readTheRegistryOfTheGateway() throws ReflectiveOperationException {
    var config = GatewayConfig.of(ConfigSource.toml("gateway", "otlp.addr = '127.0.0.1:0'"));
    gateway =
        registered(
            (PrometheusRegistry)
                field(
                    new Gateway(config, new Mapping(ConfigSource.toml("mapping", ""))), "metrics"));
  }

  @BeforeAll
  static void readTheRegistryOfTheHttpServer() throws ReflectiveOperationException {
    var registry = new PrometheusRegistry();
    var _ = new HttpMetrics(registry);
    http = registered(registry);
  }

  @Test
  void pageIsUpToDate() throws IOException {
    PAGE.check(page());
  }

  /// Finds a metric that is registered only with a setting, or after an event, that this test
  /// lacks.
  @Test
  void pageCoversEveryMetricInTheSources() throws IOException {
    var declared = new ArrayList<String>();
    for (var file : mainSources()) {
      var source = Files.readString(file);
      if (source.contains("import io.prometheus") || source.contains("import io.micrometer")) {
        DECLARED_NAME.matcher(source).results().forEach(name -> declared.add(name.group()));
      }
    }
    var page = page();

    assertThat(declared)
        .contains("cairn_ready", "pd_cluster_status", "cairn.client.calls")
        .filteredOn(name -> !page.contains("| `" + name))
        .as("metrics that the servers and the client of this test did not register")
        .isEmpty();
  }

  private static List<Path> mainSources() throws IOException {
    var sources = new ArrayList<Path>();
    var root = Path.of("../..");
    var modules =
        Pattern.compile("<module>(.+)</module>").matcher(Files.readString(root.resolve("pom.xml")));
    while (modules.find()) {
      var directory = root.resolve(modules.group(1)).resolve("src/main/java");
      if (Files.isDirectory(directory) && !modules.group(1).startsWith("testing/")) {
        try (var files = Files.walk(directory)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    return sources;
  }

  private static String page() throws IOException {
    return PAGE.template()
        .replace("{store}\n", table(store.stream().filter(metric -> !pd.contains(metric))))
        .replace("{pd}\n", table(pd.stream().filter(metric -> !store.contains(metric))))
        .replace("{both}\n", table(store.stream().filter(pd::contains)))
        .replace("{gateway}\n", table(gateway.stream()))
        .replace("{http}\n", table(http.stream()))
        .replace("{client}\n", table(clientMetrics()));
  }

  private static String table(Stream<Metric> metrics) {
    return header("Name", "Type", "Labels", "Meaning")
        + metrics.sorted(Comparator.comparing(Metric::name)).map(Metric::toRow).collect(joining());
  }

  /// Reads the collectors, because a scrape lacks the labels of a metric without samples.
  private static List<Metric> registered(PrometheusRegistry registry)
      throws ReflectiveOperationException {
    assertThat((Collection<?>) field(registry, "multiCollectors")).isEmpty();
    var collectors = (Collection<?>) field(registry, "collectors");
    return collectors.stream()
        .map(collector -> Metric.of(((Collector) collector).getMetricFamilyDescriptor()))
        .filter(metric -> !LINUX_ONLY.contains(metric.name()))
        .toList();
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    var field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /// A client registers most meters at their first event.
  private static Stream<Metric> clientMetrics() {
    var registry = new SimpleMeterRegistry();
    var events = new MicrometerMetrics(registry, "name");
    events.onCall("get", 1, null);
    events.onRetry(RetryLevel.REQUEST);
    events.onRequestFailure("reason");
    events.onHedge();
    events.onStoreAdded(1, () -> BreakerState.CLOSED);
    events.onBreakerTransition(1, BreakerState.OPEN);
    events.onBreakerRejection(1);
    return registry.getMeters().stream().map(meter -> Metric.of(meter.getId())).distinct();
  }
}
