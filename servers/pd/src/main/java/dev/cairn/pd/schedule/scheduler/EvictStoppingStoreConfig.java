package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.StoreInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The configuration of `evict-stopping-store-scheduler`, which evicts a store that reports it is
/// about to stop.
///
/// @param evictedStores Id of the store that is currently evicted. The scheduler sets it.
/// @param batch Maximum number of operators per scheduling run, 1 to 100.
public record EvictStoppingStoreConfig(List<String> evictedStores, int batch)
    implements EvictionCondition {
  static final EvictStoppingStoreConfig DEFAULT =
      new EvictStoppingStoreConfig(/* evictedStores= */ List.of(), /* batch= */ 3);

  public EvictStoppingStoreConfig {
    evictedStores = List.copyOf(evictedStores);
    var _ = StoreListConfig.ids(evictedStores);
    var _ = new BatchSchedulerConfig(batch);
  }

  @Override
  public List<Long> evicted() {
    return StoreListConfig.ids(evictedStores);
  }

  @Override
  public Map<String, String> evictionChange(String store) {
    return Map.of("evicted-stores", store);
  }

  @Override
  public boolean isReportedBy(StoreInfo store) {
    return store.stats().stopping();
  }

  @Override
  public boolean requiresEviction(StoreInfo store, SchedulerClusterView view) {
    return isReportedBy(store);
  }

  @Override
  public boolean isClearedOn(StoreInfo store) {
    return !isReportedBy(store);
  }

  @Override
  public Duration recoveryTime() {
    return Duration.ZERO;
  }
}
