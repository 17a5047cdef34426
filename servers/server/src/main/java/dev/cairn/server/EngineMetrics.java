package dev.cairn.server;

import com.google.common.base.Suppliers;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Exports the engine's statistics, all by their own names and some also by TiKV's.
final class EngineMetrics {
  /// TiKV's name for the RocksDB instance that holds the data.
  private static final String DB = "kv";

  /// Some statistics visit every file under RocksDB's mutex. Above this size they are reused.
  private static final long LARGE_ENGINE_BYTES = 1L << 30;

  private static final Duration REUSE_TIME = Duration.ofMinutes(1);

  private final Engine engine;
  private final Supplier<Map<String, Long>> recentStatistics;
  private final BooleanSupplier isDiskHung;

  EngineMetrics(Engine engine, BooleanSupplier isDiskHung) {
    this.engine = engine;
    this.recentStatistics = Suppliers.memoizeWithExpiration(engine::statistics, REUSE_TIME);
    this.isDiskHung = isDiskHung;
  }

  /// Reading them takes RocksDB's mutex, and a scrape must not wait for a hung disk.
  private Map<String, Long> read(Function<Engine, Map<String, Long>> statistics) {
    return isDiskHung.getAsBoolean() ? Map.of() : statistics.apply(engine);
  }

  private Map<String, Long> allStatistics() {
    var current = engine.basicStatistics();
    boolean isLarge = current.getOrDefault("sst_bytes", 0L) > LARGE_ENGINE_BYTES;
    var all = new TreeMap<>(isLarge ? recentStatistics.get() : engine.statistics());
    all.putAll(current);
    return all;
  }

  void register(PrometheusRegistry registry) {
    GaugeWithCallback.builder()
        .name("cairn_engine_statistics")
        .help("RocksDB statistics by name")
        .labelNames("name")
        .callback(gauge ->
            read(_ -> allStatistics()).forEach((name, value) -> gauge.call((double) value, name)))
        .register(registry);
    GaugeWithCallback.builder()
        .name("tikv_engine_size_bytes")
        .help("Size of each column family's SST files, blob files and memtables")
        .labelNames("db", "type")
        .callback(this::collectSizes)
        .register(registry);
    GaugeWithCallback.builder()
        .name("tikv_engine_block_cache_size_bytes")
        .help("Memory used in the block cache, including the memtables charged to it")
        .labelNames("db", "cf")
        .callback(this::collectBlockCache)
        .register(registry);
    CounterWithCallback.builder()
        .name("tikv_engine_event_total")
        .help("Flushes and compactions of each column family")
        .labelNames("db", "cf", "type")
        .callback(this::collectEvents)
        .register(registry);
    // Really a counter, but the counter type would add a suffix that TiKV's name lacks.
    GaugeWithCallback.builder()
        .name("tikv_engine_flow_bytes")
        .help("Bytes (bytes_written) and keys (keys_written) of all write batches since the start")
        .labelNames("db", "type")
        .callback(this::collectFlow)
        .register(registry);
  }

  private void collectFlow(GaugeWithCallback.Callback gauge) {
    var values = read(Engine::basicStatistics);
    for (var type : List.of("bytes_written", "keys_written")) {
      var total = values.get(type);
      if (total != null) {
        gauge.call((double) total, DB, type);
      }
    }
  }

  private void collectSizes(GaugeWithCallback.Callback gauge) {
    var values = read(Engine::basicStatistics);
    if (values.isEmpty()) {
      return;
    }
    for (var family : ColumnFamily.values()) {
      var name = family.familyName();
      long bytes =
          values.getOrDefault("sst_bytes." + name, 0L)
              + values.getOrDefault("memtable_bytes." + name, 0L);
      if (family == ColumnFamily.DEFAULT) {
        bytes += values.getOrDefault("blob_bytes", 0L);
      }
      gauge.call((double) bytes, DB, name);
    }
  }

  private void collectBlockCache(GaugeWithCallback.Callback gauge) {
    var bytes = read(Engine::basicStatistics).get("block_cache_bytes");
    if (bytes != null) {
      gauge.call((double) bytes, DB, "all");
    }
  }

  private void collectEvents(CounterWithCallback.Callback counter) {
    var values = read(Engine::basicStatistics);
    if (values.isEmpty()) {
      return;
    }
    for (var family : ColumnFamily.values()) {
      var name = family.familyName();
      counter.call((double) values.getOrDefault("flushes." + name, 0L), DB, name, "flush");
      counter.call((double) values.getOrDefault("compactions." + name, 0L), DB, name, "compaction");
    }
  }
}
