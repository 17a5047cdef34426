package dev.cairn.gateway;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.otlp.OtlpSource;
import dev.cairn.gateway.source.Connection;
import dev.cairn.gateway.source.Intake;
import dev.cairn.gateway.source.MqttSource;
import dev.cairn.gateway.source.OpcuaSource;
import dev.cairn.gateway.storage.GatewayClock;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.gateway.storage.KeptLimits;
import dev.cairn.gateway.storage.LatestValues;
import dev.cairn.gateway.storage.ReadingWriter;
import dev.cairn.gateway.storage.Retention;
import dev.cairn.gateway.storage.Tally;
import dev.cairn.net.status.StatusAddress;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.StatusServer;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running gateway. It starts without Cairn and without its sources, and `/ready` says what it
/// waits for.
public final class Gateway implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Gateway.class);
  private static final Duration TIME_INTERVAL = Duration.ofSeconds(5);

  private final GatewayConfig config;
  private final Env env = SystemEnv.create();
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private final PrometheusRegistry metrics = new PrometheusRegistry();
  private final Tally tally = new Tally(metrics);
  private final GatewayClock clock;
  private final Inbox inbox;
  private final ClusterAccess cluster;
  private final Intake intake;
  private final LatestValues latest;
  private final List<Reconnector> connections = new ArrayList<>();
  private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();
  private boolean hasBegunRetention;
  private volatile @Nullable OtlpSource otlp;

  /// Checks the settings, and opens nothing. Throws [CairnException] (CONFIG_INVALID).
  public Gateway(GatewayConfig config, Mapping mapping) {
    this(config, mapping, SystemEnv.create().clock());
  }

  /// As above, with another clock of the host.
  public Gateway(GatewayConfig config, Mapping mapping, Clock host) {
    this.config = config;
    this.clock = new GatewayClock(host);
    this.inbox = new Inbox(clock);
    this.cluster = new ClusterAccess(config.cairn());
    this.intake = new Intake(inbox, tally, clock, cluster, fatal::complete);
    this.latest =
        new LatestValues(
            config, mapping.nodes().stream().map(Mapping.Node::device).collect(Collectors.toSet()));
    SecurityChecks.check(config);
    if (!config.mqtt().addr().isEmpty()) {
      add(MqttSource.NAME, new MqttSource(config.mqtt(), mapping, intake));
    }
    if (!config.opcua().url().isEmpty()) {
      add(OpcuaSource.NAME, new OpcuaSource(config.opcua(), mapping.nodes(), intake));
    }
    if (connections.isEmpty() && !hasOtlp()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the gateway has no source: set mqtt.addr, opcua.url or otlp.addr");
    }
    config.cairn().pd().forEach(address -> HostPort.parseTarget(address, "cairn.pd"));
    Tls.once(config.cairn().tls().toConfig()).close();
    var retention =
        new Retention(config.retention(), new KeptLimits(config.kept(), metrics), clock);
    var writer = new ReadingWriter(inbox, latest, tally, retention, clock);
    add("cairn", report -> write(writer, report));
    add("retention", report -> retain(retention, report));
    add("time", this::followTime);
    registerGauges();
  }

  private void write(ReadingWriter writer, Consumer<String> report) throws InterruptedException {
    if (!clock.isKnown()) {
      clock.synchronize(cluster::time);
    }
    while (true) {
      writer.step(cluster.store());
      report.accept("");
    }
  }

  private void retain(Retention retention, Consumer<String> report) throws InterruptedException {
    while (true) {
      clock.synchronize(cluster::time);
      // The first pass can be long, and readiness does not wait for it.
      if (!hasBegunRetention) {
        hasBegunRetention = true;
        report.accept("");
      }
      retention.apply(cluster.store());
      report.accept("");
      Thread.sleep(retention.pause());
    }
  }

  private void followTime(Consumer<String> report) throws InterruptedException {
    while (true) {
      try {
        clock.synchronize(cluster::time);
      } catch (CairnException e) {
        // A known time continues without PD.
        if (!clock.isKnown()) {
          throw e;
        }
      }
      report.accept("");
      Thread.sleep(TIME_INTERVAL);
    }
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
      cluster.followRevocations(tls, env.loops(), fatal::complete);
      var source = new OtlpSource(config.otlp(), tls, intake, env.loops());
      closers.push(source::close);
      otlp = source;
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

  /// Empty for each part that works.
  private Map<String, String> problems() {
    var problems = new TreeMap<String, String>();
    connections.forEach(connection -> problems.put(connection.name(), connection.problem()));
    if (hasOtlp()) {
      problems.put(OtlpSource.NAME, clock.isKnown() ? "" : "waiting for the cluster's time");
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

  /// Writes what the sources have queued, if Cairn answers. The rest is not acknowledged.
  @Override
  public void close() {
    var source = otlp;
    if (source != null) {
      source.stopIntake();
    }
    connections.forEach(Reconnector::stopIntake);
    if (!fatal.isDone() && !inbox.drain()) {
      log.atWarn()
          .log("stopping without having written the queue; those messages are not acknowledged");
    }
    connections.forEach(Reconnector::close);
    for (var closer = closers.poll(); closer != null; closer = closers.poll()) {
      closer.run();
    }
    cluster.close();
  }
}
