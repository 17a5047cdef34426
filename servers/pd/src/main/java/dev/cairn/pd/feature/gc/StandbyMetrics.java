package dev.cairn.pd.feature.gc;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.service.safepoint.GcState;
import dev.cairn.pd.service.tso.TsoClock;
import dev.cairn.rpc.placement.FeedTotals;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Metrics for the standby clusters, which PD knows by their holds on GC. Only the PD leader
/// reports values.
final class StandbyMetrics {
  private StandbyMetrics() {}

  /// Adds the metrics to `registry`.
  ///
  /// @param states empty while this PD is not the leader
  /// @param leaderClock null while this PD is not the leader
  static void register(
      PrometheusRegistry registry,
      Supplier<List<GcState>> states,
      Supplier<@Nullable TsoClock> leaderClock) {
    GaugeWithCallback.builder()
        .name("cairn_standby_checkpoint_seconds")
        .help("The time up to which cairn replicate has copied changes to a standby, as Unix time")
        .labelNames("scope", "standby")
        .callback(gauge -> report(gauge, states.get(), checkpoint -> checkpoint))
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_standby_lag_seconds")
        .help("How far a standby's checkpoint is behind this cluster's timestamps")
        .labelNames("scope", "standby")
        .callback(gauge -> {
          var clock = leaderClock.get();
          if (clock != null) {
            long now = clock.wallMillis();
            report(gauge, states.get(), checkpoint -> Math.max(0, now - checkpoint));
          }
        })
        .register(registry);
  }

  /// @param value from the checkpoint, both in milliseconds
  private static void report(
      GaugeWithCallback.Callback gauge, List<GcState> states, LongUnaryOperator value) {
    for (var state : states) {
      for (var barrier : state.barriers()) {
        if (barrier.id().startsWith(FeedTotals.REPLICATION_PREFIX)) {
          gauge.call(
              value.applyAsLong(Timestamps.physicalMillis(barrier.timestamp())) / 1000.0,
              state.scope().label(),
              barrier.id().substring(FeedTotals.REPLICATION_PREFIX.length()));
        }
      }
    }
  }
}
