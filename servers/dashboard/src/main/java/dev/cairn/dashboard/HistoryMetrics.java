package dev.cairn.dashboard;

import dev.cairn.dashboard.history.HistoryService;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/// Metrics of the dashboard's history, which every member keeps.
final class HistoryMetrics {
  private HistoryMetrics() {}

  /// Adds the metrics to `registry`.
  static void register(PrometheusRegistry registry, HistoryService history) {
    GaugeWithCallback.builder()
        .name("cairn_pd_history_bytes")
        .help("An upper estimate of the memory that the dashboard's history takes")
        .callback(gauge -> gauge.call((double) history.heapBytes()))
        .register(registry);
  }
}
