package dev.cairn.pd.monitoring.metrics;

import dev.cairn.pd.service.tso.TsoClock;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Metrics of the timestamp oracle. Only the PD leader reports values.
public final class TsoMetrics {
  private TsoMetrics() {}

  /// Adds the metrics to `registry`. `leaderClock` gives null while this PD is not the leader.
  public static void register(
      PrometheusRegistry registry, Supplier<@Nullable TsoClock> leaderClock) {
    GaugeWithCallback.builder()
        .name("cairn_tso_clock_skew_seconds")
        .help("How far timestamps are ahead of the PD leader's wall clock")
        .callback(gauge -> {
          var clock = leaderClock.get();
          if (clock != null) {
            gauge.call(clock.skew().toMillis() / 1000.0);
          }
        })
        .register(registry);
  }
}
