package dev.cairn.pd.feature.backup;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.service.tso.TsoClock;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import kvproto.cairnpb.LogTaskInfo;
import org.jspecify.annotations.Nullable;

/// Metrics of the log backup task. Only the PD leader reports values; all are 0 without a task.
final class LogBackupMetrics {
  private final PrometheusRegistry registry;
  private final Supplier<@Nullable LogBackupTasks> leaderTasks;

  private LogBackupMetrics(
      PrometheusRegistry registry, Supplier<@Nullable LogBackupTasks> leaderTasks) {
    this.registry = registry;
    this.leaderTasks = leaderTasks;
  }

  /// Adds the metrics to `registry`. The suppliers give null while this PD is not the leader.
  static void register(
      PrometheusRegistry registry,
      Supplier<@Nullable TsoClock> leaderClock,
      Supplier<@Nullable LogBackupTasks> leaderTasks) {
    var metrics = new LogBackupMetrics(registry, leaderTasks);
    metrics.gauge("cairn_log_backup_tasks", "1 if the cluster has a log backup task", _ -> 1);
    metrics.gauge(
        "cairn_log_backup_checkpoint_lag_seconds",
        "The age of the log backup's checkpoint; later changes may not be in external storage",
        task -> lagSeconds(task, leaderClock.get()));
    metrics.gauge(
        "cairn_log_backup_flush_interval_seconds",
        "The flush interval of the log backup task",
        task -> task.getFlushIntervalMs() / 1000.0);
    metrics.gauge(
        "cairn_log_backup_paused",
        "1 if the log backup task is paused, by a command or by an error",
        task -> task.getPaused() ? 1 : 0);
    metrics.gauge(
        "cairn_log_backup_failed",
        "1 if an error has paused the log backup task",
        task -> task.getError().isEmpty() ? 0 : 1);
  }

  private static double lagSeconds(LogTaskInfo task, @Nullable TsoClock clock) {
    long checkpointMillis = Timestamps.physicalMillis(task.getCheckpoint());
    return clock == null ? 0 : Math.max(0, clock.wallMillis() - checkpointMillis) / 1000.0;
  }

  private void gauge(String name, String help, ToDoubleFunction<LogTaskInfo> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(gauge -> {
          var tasks = leaderTasks.get();
          if (tasks != null) {
            gauge.call(tasks.task().map(value::applyAsDouble).orElse(0.0));
          }
        })
        .register(registry);
  }
}
