package dev.cairn.server.pd;

import static java.util.Map.entry;

import dev.cairn.rpc.placement.PdCallListener;
import dev.cairn.store.pd.RegionScheduleCommand;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;

/// Measures a store's traffic with PD, under TiKV's names and label values. Thread-safe.
public final class PdClientMetrics implements PdCallListener {
  private static final double FIRST_BUCKET_SECONDS = 0.0005;
  private static final int BUCKETS = 16;
  private static final double NANOS_PER_SECOND = 1e9;

  private static final Map<String, String> TYPES_BY_METHOD =
      Map.ofEntries(
          entry("AllocID", "alloc_id"),
          entry("AskBatchSplit", "ask_batch_split"),
          entry("Bootstrap", "bootstrap_cluster"),
          entry("GetAllStores", "get_all_stores"),
          entry("GetGCSafePoint", "get_gc_safe_point"),
          entry("GetMembers", "get_members"),
          entry("GetRegion", "get_region"),
          entry("GetRegionByID", "get_region_by_id"),
          entry("GetStore", "get_store"),
          entry("IsBootstrapped", "is_cluster_bootstrapped"),
          entry("PutStore", "put_store"),
          entry("ReportBatchSplit", "report_batch_split"),
          entry("ReportMinResolvedTS", "min_resolved_ts"),
          entry("ScanRegions", "scan_regions"),
          entry("StoreHeartbeat", "store_heartbeat"),
          entry("UpdateServiceGCSafePoint", "update_service_safe_point"));

  private final Histogram requests;
  private final Counter heartbeats;

  /// Registers the metrics.
  public PdClientMetrics(PrometheusRegistry registry) {
    requests =
        Histogram.builder()
            .name("tikv_pd_request_duration_seconds")
            .help("Time until PD responds to a unary call, including retries")
            .labelNames("type")
            .withoutExemplars()
            .classicOnly()
            .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, 2, BUCKETS)
            .register(registry);
    heartbeats =
        Counter.builder()
            .name("tikv_pd_heartbeat_message_total")
            .help("Region heartbeats sent to PD (send), and the commands received in return")
            .labelNames("type")
            .withoutExemplars()
            .register(registry);
  }

  @Override
  public void onResponse(String method, long nanos) {
    var type = TYPES_BY_METHOD.get(method);
    if (type != null) {
      requests.labelValues(type).observe(nanos / NANOS_PER_SECOND);
    }
  }

  void onRegionHeartbeat() {
    heartbeats.labelValues("send").inc();
  }

  void onCommand(RegionScheduleCommand command) {
    var type =
        switch (command) {
          case RegionScheduleCommand.ConfChange _ -> "change peer";
          case RegionScheduleCommand.TransferLeader _ -> "transfer leader";
          case RegionScheduleCommand.Split _ -> "split region";
          case RegionScheduleCommand.Merge _ -> "merge";
        };
    heartbeats.labelValues(type).inc();
  }
}
