package dev.cairn.pd.monitoring.metrics;

import dev.cairn.base.env.SystemLimits;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.net.status.DerivedHistogram;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;

/// The resources and the disk latency of one PD member, under upstream's names.
public final class MemberMetrics {
  private MemberMetrics() {}

  /// Adds the metrics to `registry`.
  public static void register(PrometheusRegistry registry, RaftstoreMetrics raft) {
    GaugeWithCallback.builder()
        .name("pd_service_maxprocs")
        .help("Processor cores that PD may use")
        .callback(gauge -> gauge.call(SystemLimits.read().cores()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("pd_service_memory_quota_bytes")
        .help("Memory of the machine, or the limit of the container")
        .callback(gauge -> gauge.call((double) SystemMemory.read().totalBytes()))
        .register(registry);
    var syncs =
        MetricFamilyDescriptor.histogram("etcd_disk_wal_fsync_duration_seconds")
            .help("Time to write a batch of entries to PD's Raft log, including fdatasync")
            .build();
    registry.register(new DerivedHistogram(syncs, raft::appendDurations));
  }
}
