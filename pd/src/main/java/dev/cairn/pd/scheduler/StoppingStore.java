package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.Store;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The configuration of `evict-stopping-store-scheduler`, which evicts a store that reports it is
/// about to stop.
///
/// @param evictedStores the currently evicted store
/// @param batch the maximum number of operators per scheduling run
public record StoppingStore(List<String> evictedStores, int batch) implements Reported {
  static final StoppingStore DEFAULT = new StoppingStore(List.of(), 3);

  public StoppingStore {
    evictedStores = List.copyOf(evictedStores);
    var _ = ChosenStores.ids(evictedStores);
    var _ = new Batch(batch);
  }

  @Override
  public List<Long> evicted() {
    return ChosenStores.ids(evictedStores);
  }

  @Override
  public Map<String, String> evicting(String store) {
    return Map.of("evicted-stores", store);
  }

  @Override
  public boolean isSeenOn(Store store) {
    return store.stats().stopping();
  }

  @Override
  public boolean isUnbearableOn(Store store, ClusterView view) {
    return isSeenOn(store);
  }

  @Override
  public boolean isOverOn(Store store) {
    return !isSeenOn(store);
  }

  @Override
  public Duration recovery() {
    return Duration.ZERO;
  }
}
