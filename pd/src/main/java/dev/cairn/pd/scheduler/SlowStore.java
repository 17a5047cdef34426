package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.Store;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The configuration of `evict-slow-store-scheduler`. A store's slow score ranges from 1 (healthy)
/// to 100.
///
/// @param evictStores the currently evicted store
/// @param recoveryDuration how many seconds the store must be healthy before it gets leaders again
/// @param batch the maximum number of operators per scheduling run
public record SlowStore(List<String> evictStores, long recoveryDuration, int batch)
    implements Reported {
  private static final long RECOVERY_SECONDS_MAX = Duration.ofDays(365).toSeconds();

  static final SlowStore DEFAULT = new SlowStore(List.of(), 600, 3);

  private static final int SLOWEST = 100;

  public SlowStore {
    evictStores = List.copyOf(evictStores);
    var _ = ChosenStores.ids(evictStores);
    var _ = new Batch(batch);
    if (recoveryDuration < 0 || recoveryDuration > RECOVERY_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "recovery-duration must lie between 0 and %d seconds".formatted(RECOVERY_SECONDS_MAX));
    }
  }

  @Override
  public List<Long> evicted() {
    return ChosenStores.ids(evictStores);
  }

  @Override
  public Map<String, String> evicting(String store) {
    return Map.of("evict-stores", store);
  }

  @Override
  public boolean isSeenOn(Store store) {
    return store.stats().hasSlowDisk();
  }

  @Override
  public boolean isUnbearableOn(Store store, ClusterView view) {
    return store.stats().slowScore() >= SLOWEST && view.isSlow(store.id());
  }

  @Override
  public boolean isOverOn(Store store) {
    return store.stats().hasHealthyDisks();
  }

  @Override
  public Duration recovery() {
    return Duration.ofSeconds(recoveryDuration);
  }

  /// The store handles a brief stall itself, and one does not justify minutes without leaders.
  @Override
  public Duration confirmation() {
    return Duration.ofSeconds(3);
  }
}
