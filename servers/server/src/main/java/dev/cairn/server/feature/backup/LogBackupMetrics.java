package dev.cairn.server.feature.backup;

import dev.cairn.backup.log.LogBackupWorker;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.LongSupplier;

/// The metrics of a store's log backup worker.
final class LogBackupMetrics {
  private LogBackupMetrics() {}

  static void register(PrometheusRegistry registry, LogBackupWorker worker) {
    var stats = worker.stats();
    counter(registry, "flushes", "Successful log backup flushes", stats::flushes);
    counter(registry, "failures", "Failed log backup flushes and initial scans", stats::failures);
    counter(
        registry, "flushed_bytes", "Bytes of log backup data files written", stats::flushedBytes);
    counter(registry, "initial_scans", "Finished initial scans of Regions", stats::scans);
    counter(registry, "force_flushes", "Force flush requests received", stats::forceFlushes);
    gauge(
        registry,
        "buffered_bytes",
        "Memory used by changes that are not flushed yet",
        stats::bufferedBytes);
    gauge(registry, "force_flush_waiters", "Force flush requests that are waiting", stats::waiters);
  }

  private static void counter(
      PrometheusRegistry registry, String name, String help, LongSupplier value) {
    CounterWithCallback.builder()
        .name("cairn_log_backup_" + name + "_total")
        .help(help)
        .callback(counter -> counter.call((double) value.getAsLong()))
        .register(registry);
  }

  private static void gauge(
      PrometheusRegistry registry, String name, String help, LongSupplier value) {
    GaugeWithCallback.builder()
        .name("cairn_log_backup_" + name)
        .help(help)
        .callback(gauge -> gauge.call((double) value.getAsLong()))
        .register(registry);
  }
}
