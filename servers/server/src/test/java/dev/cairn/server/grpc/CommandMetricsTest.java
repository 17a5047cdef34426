package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.server.handler.Rpc;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CommandMetricsTest {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final Histogram requests =
      Histogram.builder().name("requests").labelNames("type").classicOnly().build();
  private final CommandMetrics metrics = new CommandMetrics(registry, requests);

  @Test
  void requestsAppearUnderTheNamesOfTheirCommands() {
    for (var type :
        List.of(
            "kv_batch_rollback",
            "kv_pessimistic_lock",
            "raw_put",
            "coprocessor",
            "raw_coprocessor")) {
      requests.labelValues(type).observe(1);
    }
    assertThat(labelValues("tikv_storage_command"))
        .containsExactly("acquire_pessimistic_lock", "raw_put", "rollback");
    assertThat(labelValues("tikv_scheduler_command_duration_seconds"))
        .containsExactly("raw_put", "rollback");
  }

  @Test
  void onlyWritesCountAsRejectedByTheScheduler() {
    metrics.onFailure("kv_prewrite", Rpc.Kind.WRITE, "server_is_busy");
    metrics.onFailure("kv_commit", Rpc.Kind.WRITE, "not_leader");
    metrics.onFailure("kv_scan", Rpc.Kind.READ, "server_is_busy");
    metrics.onFailure("coprocessor", Rpc.Kind.READ, "locked");
    assertThat(labelValues("tikv_scheduler_too_busy")).containsExactly("prewrite");
    assertThat(labelValues("tikv_coprocessor_request_error")).containsExactly("meet_lock");
  }

  private List<String> labelValues(String metric) {
    return registry.scrape().stream()
        .filter(family -> family.getMetadata().getName().equals(metric))
        .flatMap(family -> family.getDataPoints().stream())
        .map(point -> point.getLabels().getValue(0))
        .toList();
  }
}
