package dev.cairn.pd.scheduler;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Evicts the leaders from a store that reports a condition such as a slow disk, until it has been
/// healthy for the recovery time.
///
/// Evicts one store at a time. If several report the condition at once, the cause is probably not
/// in the stores, and the leaders must go somewhere.
final class EvictReportedStore implements Search {
  private final LiveSettings<? extends Reported> settings;
  private final Clock clock;
  private final Eviction eviction;
  private @Nullable Long wellSinceNanos;
  private long candidate;
  private long candidateSinceNanos;

  /// @param description the description of its operators
  EvictReportedStore(LiveSettings<? extends Reported> settings, Clock clock, String description) {
    this.settings = settings;
    this.clock = clock;
    this.eviction = new Eviction(description);
  }

  @Override
  public boolean keepsLeadersFrom(long store) {
    return settings.get().evicted().contains(store);
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    var evicted = settings.get().evicted();
    if (!evicted.isEmpty() && hasRecovered(view.store(evicted.getFirst()))) {
      evict("");
    } else if (evicted.isEmpty() || isWell(view.store(evicted.getFirst()))) {
      // A store that is only waiting out its recovery time is replaced by one that is affected now.
      choose(view);
    }
    return eviction.from(settings.get().evicted(), view);
  }

  private void choose(ClusterView view) {
    var seen =
        view.stores().stream()
            .filter(store -> belongs(store) && settings.get().isSeenOn(store))
            .toList();
    long found =
        seen.size() == 1 && settings.get().isUnbearableOn(seen.getFirst(), view)
            ? seen.getFirst().id()
            : 0;
    long now = clock.monotonicNanos();
    if (found != candidate) {
      candidate = found;
      candidateSinceNanos = now;
    }
    if (found != 0 && now - candidateSinceNanos >= settings.get().confirmation().toNanos()) {
      candidate = 0;
      evict(Long.toString(found));
    }
  }

  private static boolean belongs(Store store) {
    return switch (store.condition()) {
      case UP, DISCONNECTED, DOWN -> true;
      case OFFLINE, TOMBSTONE -> false;
    };
  }

  private boolean isWell(@Nullable Store store) {
    return store != null && store.heard() && settings.get().isOverOn(store);
  }

  private boolean hasRecovered(@Nullable Store store) {
    if (store == null || store.condition() == Store.Condition.TOMBSTONE) {
      return true;
    }
    if (!isWell(store)) {
      // Only a relapse restarts the recovery time: a healthy disk's score rises under heavy load.
      if (settings.get().isSeenOn(store)) {
        wellSinceNanos = null;
      }
      return false;
    }
    long now = clock.monotonicNanos();
    if (wellSinceNanos == null) {
      wellSinceNanos = now;
    }
    return now - wellSinceNanos >= settings.get().recovery().toNanos();
  }

  private void evict(String store) {
    wellSinceNanos = null;
    settings.change(settings.get().evicting(store));
  }
}
