package dev.cairn.pd.feature.backup;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Metrics of the backup schedule. Only the PD leader reports values; all are 0 without a schedule.
final class BackupScheduleMetrics {
  private final PrometheusRegistry registry;
  private final Supplier<@Nullable BackupSchedules> leaderSchedules;

  private BackupScheduleMetrics(
      PrometheusRegistry registry, Supplier<@Nullable BackupSchedules> leaderSchedules) {
    this.registry = registry;
    this.leaderSchedules = leaderSchedules;
  }

  /// Adds the metrics to `registry`. The supplier gives null while this PD is not the leader.
  static void register(
      PrometheusRegistry registry, Supplier<@Nullable BackupSchedules> leaderSchedules) {
    var metrics = new BackupScheduleMetrics(registry, leaderSchedules);
    metrics.gauge("cairn_backup_schedules", "1 if the cluster has a backup schedule", _ -> 1);
    metrics.gauge(
        "cairn_backup_schedule_failing",
        "1 if the last run of the backup schedule has failed, or its log backup does not advance",
        status -> status.isFailing() ? 1 : 0);
    metrics.gauge(
        "cairn_backup_schedule_overdue",
        "1 if a scheduled full backup should have been verified by now",
        status -> status.isOverdue() ? 1 : 0);
    metrics.gauge(
        "cairn_backup_schedule_last_backup_age_seconds",
        "The age of the last verified scheduled backup, or of the schedule while it has none",
        status -> status.lastBackupAge().toMillis() / 1000.0);
    metrics.gauge(
        "cairn_backup_schedule_interval_seconds",
        "The interval between scheduled full backups",
        status -> status.record().getSchedule().getIntervalMs() / 1000.0);
    metrics.gauge(
        "cairn_backup_schedule_recoverable_seconds",
        "The length of the recoverable window that ends at the log backup's checkpoint",
        status -> status.recoverable().toMillis() / 1000.0);
    CounterWithCallback.builder()
        .name("cairn_backup_schedule_failures_total")
        .help(
            "Failed runs of the backup schedule, and the damaged backups and logs that runs found")
        .callback(counter -> metrics.report(counter::call, status -> status.record().getFailures()))
        .register(registry);
  }

  private void gauge(String name, String help, ToDoubleFunction<ScheduleStatus> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(gauge -> report(gauge::call, value))
        .register(registry);
  }

  private void report(DoubleConsumer out, ToDoubleFunction<ScheduleStatus> value) {
    var schedules = leaderSchedules.get();
    if (schedules != null) {
      var status = schedules.status();
      out.accept(status.exists() ? value.applyAsDouble(status) : 0);
    }
  }
}
