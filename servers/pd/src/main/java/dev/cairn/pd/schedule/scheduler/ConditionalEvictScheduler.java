package dev.cairn.pd.schedule.scheduler;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.schedule.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Evicts the leaders from a store that reports a condition such as a slow disk, until it has been
/// healthy for the recovery time.
///
/// Evicts one store at a time. If several report the condition at once, the cause is probably not
/// in the stores, and the leaders must go somewhere.
final class ConditionalEvictScheduler implements SchedulingStrategy {
  private final OnlineConfig<? extends EvictionCondition> settings;
  private final Clock clock;
  private final LeaderEvictionPlanner evictor;
  private @Nullable Long healthySinceNanos;
  private long candidate;
  private long candidateSinceNanos;

  /// @param description the description of its operators
  ConditionalEvictScheduler(
      OnlineConfig<? extends EvictionCondition> settings, Clock clock, String description) {
    this.settings = settings;
    this.clock = clock;
    this.evictor = new LeaderEvictionPlanner(description);
  }

  @Override
  public boolean blocksLeaderTransferIn(long store) {
    return settings.get().evicted().contains(store);
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    var evicted = settings.get().evicted();
    if (!evicted.isEmpty() && hasRecovered(view.store(evicted.getFirst()))) {
      setEvictedStore("");
    } else if (evicted.isEmpty() || isHealthy(view.store(evicted.getFirst()))) {
      // A store that is only waiting out its recovery time is replaced by one that is affected now.
      selectStoreToEvict(view);
    }
    return evictor.nextTransfer(settings.get().evicted(), view);
  }

  private void selectStoreToEvict(SchedulerClusterView view) {
    var affected =
        view.stores().stream()
            .filter(store -> isInService(store) && settings.get().isReportedBy(store))
            .toList();
    long found =
        affected.size() == 1 && settings.get().requiresEviction(affected.getFirst(), view)
            ? affected.getFirst().id()
            : 0;
    long now = clock.monotonicNanos();
    if (found != candidate) {
      candidate = found;
      candidateSinceNanos = now;
    }
    if (found != 0 && now - candidateSinceNanos >= settings.get().confirmationTime().toNanos()) {
      candidate = 0;
      setEvictedStore(Long.toString(found));
    }
  }

  private static boolean isInService(StoreInfo store) {
    return switch (store.condition()) {
      case UP, DISCONNECTED, DOWN -> true;
      case OFFLINE, TOMBSTONE -> false;
    };
  }

  private boolean isHealthy(@Nullable StoreInfo store) {
    return store != null && store.heartbeatSeen() && settings.get().isClearedOn(store);
  }

  private boolean hasRecovered(@Nullable StoreInfo store) {
    if (store == null || store.condition() == StoreInfo.Condition.TOMBSTONE) {
      return true;
    }
    if (!isHealthy(store)) {
      // Only a relapse restarts the recovery time: a healthy disk's score rises under heavy load.
      if (settings.get().isReportedBy(store)) {
        healthySinceNanos = null;
      }
      return false;
    }
    long now = clock.monotonicNanos();
    if (healthySinceNanos == null) {
      healthySinceNanos = now;
    }
    return now - healthySinceNanos >= settings.get().recoveryTime().toNanos();
  }

  private void setEvictedStore(String store) {
    healthySinceNanos = null;
    settings.update(settings.get().evictionChange(store));
  }
}
