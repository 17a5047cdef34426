package dev.cairn.server;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemLimits;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.transport.grpc.GrpcTransport;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.gc.GcRunner;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.ttl.TtlChecker;
import dev.cairn.store.Store;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.replication.SemiSync;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/// Registers a store's Prometheus metrics, under TiKV's names where TiKV has them. Values are
/// computed only on a scrape.
final class StoreMetrics {
  private static final double NANOS_PER_SECOND = 1e9;

  private StoreMetrics() {}

  static void register(PrometheusRegistry registry, Store store, RaftLog log, MemoryQuota quota) {
    GaugeWithCallback.builder()
        .name("tikv_raftstore_region_count")
        .help("Number of Regions and of leaders on this store")
        .labelNames("type")
        .callback(gauge -> {
          gauge.call(store.regionCount(), "region");
          gauge.call(store.leaderCount(), "leader");
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("tikv_raftstore_hibernated_peer_state")
        .help("Number of hibernated and awake peers on this store")
        .labelNames("state")
        .callback(gauge -> {
          int hibernated = store.hibernatedCount();
          gauge.call(hibernated, "hibernated");
          gauge.call(Math.max(0, store.regionCount() - hibernated), "awaken");
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("tikv_raftstore_leader_missing")
        .help("Regions whose peer on this store knows no leader")
        .callback(gauge -> gauge.call(store.condition().leaderless().size()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("tikv_store_size_bytes")
        .help("Capacity, available space and used space of the store, as reported to PD")
        .labelNames("type")
        .callback(gauge -> {
          var space = store.space();
          gauge.call((double) space.total(), "capacity");
          gauge.call((double) space.available(), "available");
          gauge.call((double) space.used(), "used");
        })
        .register(registry);
    CounterWithCallback.builder()
        .name("cairn_ingested_bytes_total")
        .help("Size of the files that restores and imports have ingested on this store")
        .callback(counter -> counter.call((double) store.ingestedBytes()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_raft_log_bytes")
        .help("Size of the Raft log on disk in bytes")
        .callback(gauge -> gauge.call((double) log.diskBytes()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_writes_in_flight_bytes")
        .help("Memory reserved for requests in flight, in bytes")
        .callback(gauge -> gauge.call((double) quota.inFlightBytes()))
        .register(registry);
  }

  static void register(PrometheusRegistry registry, StoreHealth health, SemiSync semiSync) {
    GaugeWithCallback.builder()
        .name("tikv_raftstore_slow_score")
        .help("Slow score of the Raft log disk and the data disk, 1 (healthy) to 100")
        .labelNames("type")
        .callback(gauge -> {
          gauge.call(health.logDisk().score(), "raft");
          gauge.call(health.dataDisk().score(), "kvdb");
        })
        .register(registry);
    CounterWithCallback.builder()
        .name("cairn_leader_evictions_total")
        .help("Leader transfers that this store started because of a slow or hung disk")
        .labelNames("pending_conf_change")
        .callback(counter -> {
          counter.call((double) health.evictions(false), "false");
          counter.call((double) health.evictions(true), "true");
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_semi_sync_fallback_regions")
        .help("Regions led here that have fallen back from semi-sync to a plain majority")
        .callback(gauge -> gauge.call(semiSync.fallbackRegions().size()))
        .register(registry);
  }

  static void register(PrometheusRegistry registry, Disk disk) {
    CounterWithCallback.builder()
        .name("cairn_disk_syncs_total")
        .help("Number of fdatasync calls, excluding those of RocksDB")
        .callback(counter -> counter.call((double) disk.syncs().count()))
        .register(registry);
    CounterWithCallback.builder()
        .name("cairn_disk_sync_seconds_total")
        .help("Total time spent in fdatasync calls, excluding those of RocksDB")
        .callback(counter -> counter.call(disk.syncs().nanos() / NANOS_PER_SECOND))
        .register(registry);
  }

  static void register(PrometheusRegistry registry, TxnScheduler transactions) {
    GaugeWithCallback.builder()
        .name("cairn_lock_waits")
        .help("Number of transactions waiting for a lock on this store")
        .callback(gauge -> gauge.call(transactions.lockWaits().size()))
        .register(registry);
    // The name, misspelled and with a counter's suffix, is TiKV's.
    GaugeWithCallback.builder()
        .name("tikv_scheduler_contex_total")
        .help("Transactional commands that hold latches or wait for them")
        .callback(gauge -> gauge.call(transactions.pendingCommands()))
        .register(registry);
  }

  static void register(PrometheusRegistry registry, GrpcTransport transport) {
    CounterWithCallback.builder()
        .name("tikv_server_report_failure_msg_total")
        .help("Raft messages dropped because the other store was unreachable")
        .labelNames("type", "store_id")
        .callback(counter ->
            transport
                .unreachableCounts()
                .forEach((store, count) ->
                    counter.call((double) count, "unreachable", store.toString())))
        .register(registry);
  }

  static void register(PrometheusRegistry registry, TtlChecker worker) {
    CounterWithCallback.builder()
        .name("cairn_expired_pairs_deleted_total")
        .help("Expired raw pairs deleted by this store's TTL checker")
        .callback(counter -> counter.call((double) worker.reclaimed()))
        .register(registry);
  }

  static void register(PrometheusRegistry registry, GcRunner worker) {
    CounterWithCallback.builder()
        .name("cairn_garbage_records_scanned_total")
        .help("MVCC write records read by GC on this store")
        .callback(counter -> counter.call((double) worker.scanned()))
        .register(registry);
    CounterWithCallback.builder()
        .name("cairn_garbage_records_deleted_total")
        .help("MVCC records deleted by GC on this store")
        .callback(counter -> counter.call((double) worker.reclaimed()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("tikv_gcworker_autogc_safe_point")
        .help("Safe point of this store's current or last GC round")
        .callback(gauge -> gauge.call((double) worker.safePoint()))
        .register(registry);
    // Really a counter, but the counter type would add a suffix that TiKV's name lacks.
    GaugeWithCallback.builder()
        .name("tikv_gcworker_gc_tasks_vec")
        .help("Regions visited by GC since the start, once for each advance of the safe point")
        .labelNames("task")
        .callback(gauge -> gauge.call((double) worker.regionsVisited(), "gc"))
        .register(registry);
  }

  static void registerQuotas(PrometheusRegistry registry) {
    GaugeWithCallback.builder()
        .name("tikv_server_memory_quota_bytes")
        .help("Memory of the machine, or the limit of the container")
        .callback(gauge -> gauge.call((double) SystemMemory.read().totalBytes()))
        .register(registry);
    // TiDB's CALIBRATE RESOURCE reads this one.
    GaugeWithCallback.builder()
        .name("tikv_server_cpu_cores_quota")
        .help("Processor cores that the store may use")
        .callback(gauge -> gauge.call(SystemLimits.read().cores()))
        .register(registry);
  }
}
