package dev.cairn.pd.feature.quota;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.function.Supplier;
import kvproto.resource_manager.Consumption;

/// The use of resource groups. Only the PD leader reports values.
final class ResourceGroupMetrics {
  private ResourceGroupMetrics() {}

  /// @param totals by group; empty while this PD is not the leader
  static void register(PrometheusRegistry registry, Supplier<Map<String, Consumption>> totals) {
    CounterWithCallback.builder()
        .name("cairn_resource_group_request_units_total")
        .help(
            "Request units that a resource group's clients have reported, by type (read or write)")
        .labelNames("group", "type")
        .callback(counter ->
            totals
                .get()
                .forEach((group, total) -> {
                  counter.call(total.getRRU(), group, "read");
                  counter.call(total.getWRU(), group, "write");
                }))
        .register(registry);
  }
}
