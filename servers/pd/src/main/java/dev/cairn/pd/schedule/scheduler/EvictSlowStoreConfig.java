package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.StoreInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The configuration of `evict-slow-store-scheduler`. A store's slow score ranges from 1 (healthy)
/// to 100.
///
/// @param evictStores Id of the store that is currently evicted. The scheduler sets it.
/// @param recoveryDuration Seconds for which the store must be healthy before it gets leaders
///   again. At most one year.
/// @param batch Maximum number of operators per scheduling run, 1 to 100.
public record EvictSlowStoreConfig(List<String> evictStores, long recoveryDuration, int batch)
    implements EvictionCondition {
  private static final long RECOVERY_SECONDS_MAX = Duration.ofDays(365).toSeconds();

  static final EvictSlowStoreConfig DEFAULT =
      new EvictSlowStoreConfig(
          /* evictStores= */ List.of(), /* recoveryDuration= */ 600, /* batch= */ 3);

  private static final int SLOW_SCORE_MAX = 100;

  public EvictSlowStoreConfig {
    evictStores = List.copyOf(evictStores);
    var _ = StoreListConfig.ids(evictStores);
    var _ = new BatchSchedulerConfig(batch);
    if (recoveryDuration < 0 || recoveryDuration > RECOVERY_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "recovery-duration must lie between 0 and %d seconds".formatted(RECOVERY_SECONDS_MAX));
    }
  }

  @Override
  public List<Long> evicted() {
    return StoreListConfig.ids(evictStores);
  }

  @Override
  public Map<String, String> evictionChange(String store) {
    return Map.of("evict-stores", store);
  }

  @Override
  public boolean isReportedBy(StoreInfo store) {
    return store.stats().hasSlowDisk();
  }

  @Override
  public boolean requiresEviction(StoreInfo store, SchedulerClusterView view) {
    return store.stats().slowScore() >= SLOW_SCORE_MAX && view.isSlow(store.id());
  }

  @Override
  public boolean isClearedOn(StoreInfo store) {
    return store.stats().hasHealthyDisks();
  }

  @Override
  public Duration recoveryTime() {
    return Duration.ofSeconds(recoveryDuration);
  }

  /// The store handles a brief stall itself, and one does not justify minutes without leaders.
  @Override
  public Duration confirmationTime() {
    return Duration.ofSeconds(3);
  }
}
