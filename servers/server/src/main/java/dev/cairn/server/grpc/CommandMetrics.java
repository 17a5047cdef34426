package dev.cairn.server.grpc;

import static java.util.Map.entry;

import dev.cairn.net.status.DerivedHistogram;
import dev.cairn.server.handler.Rpc;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Exports requests as TiKV's storage commands and coprocessor errors. In Cairn, a request is one
/// command, so counts and durations come from the histogram of requests on a scrape. Thread-safe.
final class CommandMetrics {
  private static final String TYPE = "type";

  /// Its request also lasts while it waits for a lock, which TiKV's command does not.
  private static final String PESSIMISTIC_LOCK = "acquire_pessimistic_lock";

  /// Raw commands have the names of their requests.
  private static final Map<String, String> TXN_COMMANDS =
      Map.ofEntries(
          entry("kv_get", "get"),
          entry("kv_scan", "scan"),
          entry("kv_batch_get", "batch_get"),
          entry("kv_buffer_batch_get", "buffer_batch_get"),
          entry("kv_prewrite", "prewrite"),
          entry("kv_pessimistic_lock", PESSIMISTIC_LOCK),
          entry("kv_commit", "commit"),
          entry("kv_cleanup", "cleanup"),
          entry("kv_batch_rollback", "rollback"),
          entry("kv_pessimistic_rollback", "pessimistic_rollback"),
          entry("kv_txn_heart_beat", "txn_heart_beat"),
          entry("kv_check_txn_status", "check_txn_status"),
          entry("kv_check_secondary_locks", "check_secondary_locks"),
          entry("kv_scan_lock", "scan_lock"),
          entry("kv_resolve_lock", "resolve_lock"),
          entry("kv_delete_range", "delete_range"),
          entry("kv_flush", "flush"),
          entry("mvcc_get_by_key", "key_mvcc"),
          entry("mvcc_get_by_start_ts", "start_ts_mvcc"));

  private final Histogram requests;
  private final Counter tooBusy;
  private final Gauge coprocessorErrors;

  /// @param requests the durations of requests by type
  CommandMetrics(PrometheusRegistry registry, Histogram requests) {
    this.requests = requests;
    tooBusy =
        Counter.builder()
            .name("tikv_scheduler_too_busy_total")
            .help("Write commands rejected with ServerIsBusy")
            .labelNames(TYPE)
            .withoutExemplars()
            .register(registry);
    // Really a counter, but the counter type would add a suffix that TiKV's name lacks.
    coprocessorErrors =
        Gauge.builder()
            .name("tikv_coprocessor_request_error")
            .help("Coprocessor requests that returned an error")
            .labelNames("reason")
            .withoutExemplars()
            .register(registry);
    CounterWithCallback.builder()
        .name("tikv_storage_command_total")
        .help("Transactional and raw commands answered")
        .labelNames(TYPE)
        .callback(this::collectCounts)
        .register(registry);
    var durations =
        MetricFamilyDescriptor.histogram("tikv_scheduler_command_duration_seconds")
            .help("Time from a command's arrival to its response; omits pessimistic locks")
            .labelName(TYPE)
            .build();
    registry.register(new DerivedHistogram(durations, this::durations));
  }

  void onFailure(String type, Rpc.Kind kind, String reason) {
    var command = command(type);
    if (command != null && kind == Rpc.Kind.WRITE && reason.equals("server_is_busy")) {
      tooBusy.labelValues(command).inc();
    } else if (type.equals("coprocessor")) {
      var tikvReason =
          switch (reason) {
            case "locked" -> "meet_lock";
            case "refused" -> "other";
            default -> reason;
          };
      coprocessorErrors.labelValues(tikvReason).inc();
    }
  }

  private void collectCounts(CounterWithCallback.Callback counter) {
    for (var point : requests.collect().getDataPoints()) {
      var command = command(point);
      if (command != null) {
        counter.call((double) point.getCount(), command);
      }
    }
  }

  private List<HistogramDataPointSnapshot> durations() {
    var points = new ArrayList<HistogramDataPointSnapshot>();
    for (var point : requests.collect().getDataPoints()) {
      var command = command(point);
      if (command != null && !command.equals(PESSIMISTIC_LOCK) && point.getCount() > 0) {
        points.add(
            HistogramDataPointSnapshot.builder()
                .labels(Labels.of(TYPE, command))
                .classicHistogramBuckets(point.getClassicBuckets())
                .sum(point.getSum())
                .build());
      }
    }
    return points;
  }

  private static @Nullable String command(HistogramDataPointSnapshot point) {
    return command(String.valueOf(point.getLabels().get(TYPE)));
  }

  /// TiKV's name of the command that a request of this type runs, or null if it runs none.
  private static @Nullable String command(String type) {
    return type.startsWith("raw_") && !type.equals("raw_coprocessor")
        ? type
        : TXN_COMMANDS.get(type);
  }
}
