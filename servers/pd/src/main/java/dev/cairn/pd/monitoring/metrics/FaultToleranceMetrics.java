package dev.cairn.pd.monitoring.metrics;

import dev.cairn.pd.tolerance.Failure;
import dev.cairn.pd.tolerance.FaultTolerance.Answer;
import dev.cairn.pd.tolerance.FaultTolerance.Survival;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// What the cluster survives, as metrics of the PD leader.
public final class FaultToleranceMetrics {
  private final Supplier<@Nullable FaultToleranceMonitor> leaderMonitor;

  private FaultToleranceMetrics(Supplier<@Nullable FaultToleranceMonitor> leaderMonitor) {
    this.leaderMonitor = leaderMonitor;
  }

  /// Adds the metrics to `registry`.
  ///
  /// @param leaderMonitor null while this PD is not the leader
  public static void register(
      PrometheusRegistry registry, Supplier<@Nullable FaultToleranceMonitor> leaderMonitor) {
    var metrics = new FaultToleranceMetrics(leaderMonitor);
    GaugeWithCallback.builder()
        .name("cairn_fault_tolerance")
        .help(
            "Whether the Regions, or PD, survive the loss of any one store, member, host or zone: 1"
                + " if they do, 0 if not, -1 if PD cannot tell")
        .labelNames("failure", "part")
        .callback(gauge ->
            metrics.collect(gauge, answer -> value(answer.regions()), answer -> value(answer.pd())))
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_fault_tolerance_expected")
        .help(
            "1 if the cluster has enough stores, members, hosts or zones, and enough replicas, to"
                + " survive the loss of one, otherwise 0")
        .labelNames("failure", "part")
        .callback(gauge ->
            metrics.collect(
                gauge,
                answer -> answer.expected().regions() ? 1 : 0,
                answer -> answer.expected().pd() ? 1 : 0))
        .register(registry);
  }

  private void collect(
      GaugeWithCallback.Callback gauge, ToIntFunction<Answer> regions, ToIntFunction<Answer> pd) {
    var monitor = leaderMonitor.get();
    if (monitor == null) {
      return;
    }
    var tolerance = monitor.get();
    for (var failure : Failure.values()) {
      if (failure.affectsRegions()) {
        gauge.call(regions.applyAsInt(tolerance.answer(failure)), failure.label(), "regions");
      }
      if (failure.affectsPd()) {
        gauge.call(pd.applyAsInt(tolerance.answer(failure)), failure.label(), "pd");
      }
    }
  }

  private static int value(Survival survival) {
    return switch (survival) {
      case YES -> 1;
      case NO -> 0;
      case UNKNOWN -> -1;
    };
  }
}
