package dev.cairn.net.ready;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Locale;

/// Exports readiness as Prometheus metrics.
public final class ReadyMetrics {
  private ReadyMetrics() {}

  /// Registers the gauges for `readiness` in `registry`.
  public static void register(PrometheusRegistry registry, Readiness readiness) {
    GaugeWithCallback.builder()
        .name("cairn_ready")
        .help("1 if /ready returns 200 for this level, otherwise 0")
        .labelNames("level")
        .callback(gauge -> {
          for (var grade : ReadinessLevel.values()) {
            gauge.call(readiness.isReady(grade) ? 1 : 0, grade.name().toLowerCase(Locale.ROOT));
          }
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_check_ready")
        .help("1 if this readiness check currently passes, otherwise 0")
        .labelNames("check")
        .callback(gauge -> {
          for (var report : readiness.checks()) {
            gauge.call(report.isReadyNow() ? 1 : 0, report.check().name());
          }
        })
        .register(registry);
  }
}
