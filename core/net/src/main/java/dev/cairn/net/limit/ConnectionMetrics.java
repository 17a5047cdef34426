package dev.cairn.net.limit;

import dev.cairn.net.limit.ConnectionLimit.Kind;
import dev.cairn.net.limit.ConnectionLimit.Refusal;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Locale;

/// The metrics of a [ConnectionLimit].
public final class ConnectionMetrics {
  private ConnectionMetrics() {}

  /// Adds the metrics to `registry`.
  public static void register(PrometheusRegistry registry, ConnectionLimit limit) {
    GaugeWithCallback.builder()
        .name("cairn_connections")
        .help("Incoming connections of the process")
        .labelNames("kind")
        .callback(gauge -> {
          for (var kind : Kind.values()) {
            gauge.call(limit.count(kind), label(kind));
          }
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_connections_max")
        .help("Limit on the incoming connections of the process; clients get three quarters")
        .callback(gauge -> gauge.call(limit.connectionsMax()))
        .register(registry);
    CounterWithCallback.builder()
        .name("cairn_connections_refused_total")
        .help("Connections closed and calls refused because of the connection limit")
        .labelNames("reason")
        .callback(counter -> {
          for (var reason : Refusal.values()) {
            counter.call((double) limit.refusals(reason), label(reason));
          }
        })
        .register(registry);
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
