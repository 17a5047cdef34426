package dev.cairn.pd.metrics;

import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.http.RegionChecks;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Cluster metrics under upstream's names, so that its dashboards and alerts work. They are
/// computed on each scrape, which visits all Regions. Only the PD leader reports cluster values.
public final class PdMetrics {
  private final Supplier<@Nullable Driver> leading;

  private PdMetrics(Supplier<@Nullable Driver> leading) {
    this.leading = leading;
  }

  /// Adds the metrics to `registry`.
  ///
  /// @param leading null while this PD is not the leader
  public static void register(PrometheusRegistry registry, Supplier<@Nullable Driver> leading) {
    var metrics = new PdMetrics(leading);
    GaugeWithCallback.builder()
        .name("etcd_server_is_leader")
        .help("1 if this PD is the leader, otherwise 0")
        .callback(gauge -> gauge.call(leading.get() == null ? 0 : 1))
        .register(registry);
    GaugeWithCallback.builder()
        .name("pd_cluster_status")
        .help("Store counts by state, Region and leader counts, and storage size in bytes")
        .labelNames("type")
        .callback(metrics::cluster)
        .register(registry);
    GaugeWithCallback.builder()
        .name("pd_regions_status")
        .help("Number of Regions with each kind of problem")
        .labelNames("type")
        .callback(metrics::regions)
        .register(registry);
    GaugeWithCallback.builder()
        .name("pd_scheduler_store_status")
        .help("Region counts and disk space of each store, as last reported; sizes in bytes")
        .labelNames("address", "store", "type")
        .callback(metrics::stores)
        .register(registry);
    // Really a counter, but the counter type would add a suffix that upstream's name lacks.
    GaugeWithCallback.builder()
        .name("pd_schedule_operators_count")
        .help("Operators started and ended since this PD became leader")
        .labelNames("type", "event")
        .callback(metrics::operators)
        .register(registry);
  }

  private void cluster(GaugeWithCallback.Callback gauge) {
    var driver = leading.get();
    if (driver == null) {
      return;
    }
    var stores = driver.stores();
    for (var condition : Store.Condition.values()) {
      gauge.call(
          (double) stores.stream().filter(store -> store.condition() == condition).count(),
          "store_" + condition.label().toLowerCase(Locale.ROOT) + "_count");
    }
    stores = stores.stream().filter(PdMetrics::isPart).toList();
    gauge.call(
        (double) stores.stream().filter(store -> store.stats().isLowOnSpace()).count(),
        "store_low_space_count");
    gauge.call(sum(stores, store -> store.stats().usedSize()), "storage_size");
    gauge.call(sum(stores, store -> store.stats().capacity()), "storage_capacity");
    gauge.call(sum(stores, store -> driver.tally(store.id()).leaders()), "leader_count");
    gauge.call(driver.regionCount(), "region_count");
  }

  /// Tombstones keep their last statistics for a while and must not be counted.
  private static boolean isPart(Store store) {
    return store.condition() != Store.Condition.TOMBSTONE;
  }

  private static double sum(List<Store> stores, ToLongFunction<Store> part) {
    return stores.stream().mapToLong(part).sum();
  }

  private void regions(GaugeWithCallback.Callback gauge) {
    var driver = leading.get();
    if (driver == null) {
      return;
    }
    RegionChecks.of(driver)
        .counts(driver)
        .forEach((name, count) -> gauge.call((double) count, name));
    gauge.call(driver.withoutQuorum().size(), "no-quorum-region-count");
  }

  private void stores(GaugeWithCallback.Callback gauge) {
    var driver = leading.get();
    if (driver == null) {
      return;
    }
    for (var store : driver.stores().stream().filter(PdMetrics::isPart).toList()) {
      var id = Long.toString(store.id());
      var address = store.meta().address();
      var tally = driver.tally(store.id());
      var stats = store.stats();
      gauge.call(tally.peers(), address, id, "region_count");
      gauge.call(tally.leaders(), address, id, "leader_count");
      gauge.call((double) stats.capacity(), address, id, "store_capacity");
      gauge.call((double) stats.available(), address, id, "store_available");
      gauge.call((double) stats.usedSize(), address, id, "store_used");
    }
  }

  private void operators(GaugeWithCallback.Callback gauge) {
    var driver = leading.get();
    if (driver != null) {
      driver
          .scheduling(scheduling -> scheduling.operators().counts())
          .forEach((one, count) -> gauge.call((double) count, one.operator(), one.event()));
    }
  }
}
