package dev.cairn.pd.monitoring.metrics;

import dev.cairn.pd.api.http.RegionHealthClassifier;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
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
  private final Supplier<@Nullable PlacementDriver> leaderDriver;

  private PdMetrics(Supplier<@Nullable PlacementDriver> leaderDriver) {
    this.leaderDriver = leaderDriver;
  }

  /// Adds the metrics to `registry`.
  ///
  /// @param leaderDriver null while this PD is not the leader
  public static void register(
      PrometheusRegistry registry, Supplier<@Nullable PlacementDriver> leaderDriver) {
    var metrics = new PdMetrics(leaderDriver);
    GaugeWithCallback.builder()
        .name("etcd_server_is_leader")
        .help("1 if this PD is the leader, otherwise 0")
        .callback(gauge -> gauge.call(leaderDriver.get() == null ? 0 : 1))
        .register(registry);
    GaugeWithCallback.builder()
        .name("service_member_role")
        .help("1 if this PD is the leader, otherwise 0")
        .labelNames("service")
        .callback(gauge -> gauge.call(leaderDriver.get() == null ? 0 : 1, "PD"))
        .register(registry);
    GaugeWithCallback.builder()
        .name("pd_cluster_status")
        .help(
            "Store counts by state and by problem, Region and leader counts, and storage size in bytes")
        .labelNames("type")
        .callback(metrics::collectCluster)
        .register(registry);
    GaugeWithCallback.builder()
        .name("pd_regions_status")
        .help("Number of Regions with each kind of problem")
        .labelNames("type")
        .callback(metrics::collectRegions)
        .register(registry);
    GaugeWithCallback.builder()
        .name("pd_scheduler_store_status")
        .help("Region counts and disk space of each store, as last reported; sizes in bytes")
        .labelNames("address", "store", "type")
        .callback(metrics::collectStores)
        .register(registry);
    GaugeWithCallback.builder()
        .name("cairn_store_identity")
        .help("1 for each store; the labels join its id, name and addresses")
        .labelNames("store", "store_name", "address", "status_address")
        .callback(metrics::collectIdentities)
        .register(registry);
    // Really a counter, but the counter type would add a suffix that upstream's name lacks.
    GaugeWithCallback.builder()
        .name("pd_schedule_operators_count")
        .help("Operators started and ended since this PD became leader")
        .labelNames("type", "event")
        .callback(metrics::collectOperators)
        .register(registry);
  }

  private void collectCluster(GaugeWithCallback.Callback gauge) {
    var driver = leaderDriver.get();
    if (driver == null) {
      return;
    }
    var stores = driver.stores();
    for (var condition : StoreInfo.Condition.values()) {
      gauge.call(
          (double) stores.stream().filter(store -> store.condition() == condition).count(),
          "store_" + condition.label().toLowerCase(Locale.ROOT) + "_count");
    }
    stores = stores.stream().filter(PdMetrics::isNotTombstone).toList();
    double lowSpaceRatio =
        driver.withCoordinator(scheduling -> scheduling.settings().schedule().lowSpaceRatio());
    for (var problem : StoreProblem.values()) {
      long count = stores.stream().filter(store -> problem.affects(store, lowSpaceRatio)).count();
      gauge.call((double) count, problem.label());
    }
    gauge.call(sum(stores, store -> store.stats().usedSize()), "storage_size");
    gauge.call(sum(stores, store -> store.stats().capacity()), "storage_capacity");
    gauge.call(sum(stores, store -> driver.storeTotals(store.id()).leaders()), "leader_count");
    gauge.call(driver.regionCount(), "region_count");
  }

  /// Tombstones keep their last statistics for a while and must not be counted.
  private static boolean isNotTombstone(StoreInfo store) {
    return store.condition() != StoreInfo.Condition.TOMBSTONE;
  }

  private static double sum(List<StoreInfo> stores, ToLongFunction<StoreInfo> value) {
    return stores.stream().mapToLong(value).sum();
  }

  private void collectRegions(GaugeWithCallback.Callback gauge) {
    var driver = leaderDriver.get();
    if (driver == null) {
      return;
    }
    RegionHealthClassifier.of(driver)
        .counts(driver)
        .forEach((name, count) -> gauge.call((double) count, name));
    gauge.call(driver.regionsWithoutQuorum().size(), "no-quorum-region-count");
  }

  private void collectStores(GaugeWithCallback.Callback gauge) {
    var driver = leaderDriver.get();
    if (driver == null) {
      return;
    }
    for (var store : driver.stores().stream().filter(PdMetrics::isNotTombstone).toList()) {
      var id = Long.toString(store.id());
      var address = store.meta().address();
      var totals = driver.storeTotals(store.id());
      var stats = store.stats();
      gauge.call(totals.peers(), address, id, "region_count");
      gauge.call(totals.leaders(), address, id, "leader_count");
      gauge.call((double) stats.capacity(), address, id, "store_capacity");
      gauge.call((double) stats.available(), address, id, "store_available");
      gauge.call((double) stats.usedSize(), address, id, "store_used");
    }
  }

  private void collectIdentities(GaugeWithCallback.Callback gauge) {
    var driver = leaderDriver.get();
    if (driver == null) {
      return;
    }
    for (var store : driver.stores().stream().filter(PdMetrics::isNotTombstone).toList()) {
      var meta = store.meta();
      gauge.call(
          1, Long.toString(meta.id()), meta.name(), meta.address(), meta.endpoints().status());
    }
  }

  private void collectOperators(GaugeWithCallback.Callback gauge) {
    var driver = leaderDriver.get();
    if (driver != null) {
      driver
          .withCoordinator(scheduling -> scheduling.operators().counts())
          .forEach((event, count) -> gauge.call((double) count, event.operator(), event.event()));
    }
  }
}
