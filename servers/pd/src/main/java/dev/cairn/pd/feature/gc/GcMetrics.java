package dev.cairn.pd.feature.gc;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.safepoint.GcOwner;
import dev.cairn.pd.service.safepoint.GcState;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Metrics for each scope's GC owner and safe points. Only the PD leader reports values.
final class GcMetrics {
  private GcMetrics() {}

  /// Adds the metrics to `registry`.
  ///
  /// @param states empty while this PD is not the leader
  /// @param leaderDriver null while this PD is not the leader
  static void register(
      PrometheusRegistry registry,
      Supplier<List<GcState>> states,
      Supplier<@Nullable PlacementDriver> leaderDriver) {
    GaugeWithCallback.builder()
        .name("cairn_gc_owner")
        .help("1 for the owner that runs GC in a scope (pd or client), 0 for the other")
        .labelNames("scope", "owner")
        .callback(gauge -> states.get().forEach(state -> owner(gauge, state)))
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_gc_safe_point_seconds")
        .help("The txn and GC safe points of a scope as Unix time; 0 before the first GC")
        .labelNames("scope", "type")
        .callback(gauge -> states.get().forEach(state -> safePoints(gauge, state)))
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_gc_life_time_seconds")
        .help("The history kept where PD runs GC (gc-life-time); 0 keeps everything")
        .callback(gauge -> lifeTime(gauge, leaderDriver.get()))
        .register(registry);
  }

  private static void owner(GaugeWithCallback.Callback gauge, GcState state) {
    for (var owner : GcOwner.values()) {
      gauge.call(owner == state.owner() ? 1 : 0, state.scope().label(), owner.label());
    }
  }

  private static void safePoints(GaugeWithCallback.Callback gauge, GcState state) {
    gauge.call(seconds(state.txnSafePoint()), state.scope().label(), "txn");
    gauge.call(seconds(state.gcSafePoint()), state.scope().label(), "gc");
  }

  private static void lifeTime(GaugeWithCallback.Callback gauge, @Nullable PlacementDriver driver) {
    if (driver != null) {
      var lifeTime =
          driver.withCoordinator(coordinator -> coordinator.settings().schedule().gcLifeTime());
      gauge.call(lifeTime.toMillis() / 1000.0);
    }
  }

  private static double seconds(long timestamp) {
    return Timestamps.physicalMillis(timestamp) / 1000.0;
  }
}
