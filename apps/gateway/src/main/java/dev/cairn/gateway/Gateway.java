package dev.cairn.gateway;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.source.Connection;
import dev.cairn.gateway.source.MqttSource;
import dev.cairn.gateway.source.OpcuaSource;
import dev.cairn.gateway.source.OtlpSource;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.gateway.storage.LatestValues;
import dev.cairn.gateway.storage.ReadingWriter;
import dev.cairn.gateway.storage.Retention;
import dev.cairn.gateway.storage.Tally;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.status.StatusAddress;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.StatusServer;
import dev.cairn.net.tls.Tls;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A running gateway. It starts without Cairn and without its sources, and `/ready` says what it
/// waits for.
public final class Gateway implements AutoCloseable {
  private final GatewayConfig config;
  private final Env env = SystemEnv.create();
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private final PrometheusRegistry metrics = new PrometheusRegistry();
  private final Tally tally = new Tally(metrics);
  private final Inbox inbox = new Inbox();
  private final LatestValues latest;
  private final List<Reconnector> connections = new ArrayList<>();
  private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();
  private @Nullable DeviceStore store;

  /// Checks the settings, and opens nothing. Throws [CairnException] (CONFIG_INVALID).
  public Gateway(GatewayConfig config, Mapping mapping) {
    this.config = config;
    this.latest =
        new LatestValues(
            config.maxSeries(),
            mapping.nodes().stream().map(Mapping.Node::device).collect(Collectors.toSet()));
    if (!config.mqtt().addr().isEmpty()) {
      add(MqttSource.NAME, new MqttSource(config.mqtt(), mapping, inbox, tally, fatal::complete));
    }
    if (!config.opcua().url().isEmpty()) {
      add(OpcuaSource.NAME, new OpcuaSource(config.opcua(), mapping.nodes(), inbox, tally));
    }
    if (connections.isEmpty() && !hasOtlp()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the gateway has no source: set mqtt.addr, opcua.url or otlp.addr");
    }
    config.cairn().pd().forEach(address -> HostPort.parseTarget(address, "cairn.pd"));
    Tls.once(config.cairn().tls().toConfig()).close();
    var writer = new ReadingWriter(inbox, latest, tally, config.retention());
    add(
        "cairn",
        report -> {
          while (true) {
            writer.step(store());
            report.accept("");
          }
        });
    var retention = new Retention(config.retention());
    add("retention", report -> retention.run(store(), report));
    registerGauges();
  }

  private void add(String name, Connection connection) {
    connections.add(new Reconnector(name, connection, fatal::complete));
  }

  private boolean hasOtlp() {
    return !config.otlp().addr().isEmpty();
  }

  /// Opens the ports and starts connecting.
  public void start() {
    if (hasOtlp()) {
      var tls = Tls.open(config.otlp().tls().toConfig().forServer(), env, fatal::complete);
      closers.push(tls::close);
      closers.push(new OtlpSource(config.otlp(), tls, inbox, tally)::close);
    }
    var address = HostPort.parse(config.statusAddr(), "status-addr");
    var routes =
        List.of(
            new StatusRoute("/metrics", this::scrape),
            new StatusRoute("/ready", _ -> readiness()).known(),
            StatusRoutes.live(List::of));
    closers.push(
        StatusServer.start(
                new StatusAddress(address.host(), address.port(), "status-addr"),
                Tls.NONE,
                routes,
                env.loops())
            ::close);
    connections.forEach(Reconnector::start);
  }

  /// Completes with a bug, after which the process must end.
  public CompletableFuture<Throwable> fatal() {
    return fatal;
  }

  private synchronized DeviceStore store() {
    if (store == null) {
      var client = config.cairn().client().connect();
      closers.push(client::close);
      store = new DeviceStore(client.raw(), config.cairn().prefix());
    }
    return store;
  }

  /// Empty for each part that works.
  private Map<String, String> problems() {
    var problems = new TreeMap<String, String>();
    connections.forEach(connection -> problems.put(connection.name(), connection.problem()));
    if (hasOtlp()) {
      problems.put(OtlpSource.NAME, "");
    }
    // A blocked source cannot notice that its connection has ended.
    if (inbox.isFull() && !problems.getOrDefault("cairn", "").isEmpty()) {
      problems.replaceAll(
          (_, problem) -> problem.isEmpty() ? "waiting for Cairn with a full queue" : problem);
    }
    return problems;
  }

  private StatusReply readiness() {
    var problems = problems();
    var text = new StringBuilder();
    problems.forEach(
        (name, problem) -> text.append(name + ": " + (problem.isEmpty() ? "ok" : problem) + "\n"));
    return StatusReply.text(
        problems.values().stream().allMatch(String::isEmpty) ? 200 : 503, text.toString());
  }

  private StatusReply scrape(String query) {
    var own = StatusRoutes.metrics(metrics).reading().answer(query);
    return new StatusReply(200, own.contentType(), own.body().concat(latest.format()));
  }

  private void registerGauges() {
    GaugeWithCallback.builder()
        .name("cairn_gateway_ready")
        .help("1 for each part that /ready shows as ok")
        .labelNames("part")
        .callback(samples ->
            problems().forEach((name, problem) -> samples.call(problem.isEmpty() ? 1 : 0, name)))
        .register(metrics);
    GaugeWithCallback.builder()
        .name("cairn_gateway_device_timestamp_seconds")
        .help("The time of each device's latest value")
        .labelNames("device")
        .callback(
            samples -> latest.forEachDevice((device, nanos) -> samples.call(nanos / 1e9, device)))
        .register(metrics);
    GaugeWithCallback.builder()
        .name("cairn_gateway_series")
        .help("Series that count against max-series")
        .callback(samples -> samples.call(latest.seriesCount()))
        .register(metrics);
    GaugeWithCallback.builder()
        .name("cairn_gateway_queue_bytes")
        .help("Estimated memory of the messages that wait for their write")
        .callback(samples -> samples.call(inbox.usedBytes()))
        .register(metrics);
  }

  /// What is not stored by now is not acknowledged either.
  @Override
  public void close() {
    connections.forEach(Reconnector::close);
    for (var closer = closers.poll(); closer != null; closer = closers.poll()) {
      closer.run();
    }
  }
}
