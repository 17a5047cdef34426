package dev.cairn.pd.monitoring.metrics;

import dev.cairn.pd.service.tso.TsoAllocator;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Metrics of the timestamp oracle. Only the PD leader reports values.
public final class TsoMetrics {
  /// The keyspace group; Cairn has only this one.
  private static final String DEFAULT_GROUP = "0";

  private TsoMetrics() {}

  /// Adds the metrics to `registry`. `leader` gives null while this PD is not the leader.
  public static void register(
      PrometheusRegistry registry, Supplier<@Nullable TsoAllocator> leader) {
    // Really a counter, but the counter type would add a suffix that upstream's name lacks.
    GaugeWithCallback.builder()
        .name("pd_tso_events")
        .help(
            "Since this PD became leader: saves of the timestamp bound (save), and checks that found the wall clock behind (system_time_slow)")
        .labelNames("type", "group")
        .callback(gauge -> {
          var allocator = leader.get();
          if (allocator != null) {
            gauge.call((double) allocator.boundsSaved(), "save", DEFAULT_GROUP);
            gauge.call((double) allocator.slowClockChecks(), "system_time_slow", DEFAULT_GROUP);
          }
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_tso_clock_skew_seconds")
        .help("How far timestamps are ahead of the PD leader's wall clock")
        .callback(gauge -> {
          var allocator = leader.get();
          if (allocator != null) {
            gauge.call(allocator.clock().skew().toMillis() / 1000.0);
          }
        })
        .register(registry);
  }
}
