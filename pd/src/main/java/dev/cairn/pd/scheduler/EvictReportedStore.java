package dev.cairn.pd.scheduler;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Takes all leaderships from a store because of what it reports, and lets none come back until it
/// has been well again for some time.
///
/// One store at a time: where several report it at once, it is not them, and somebody has to lead.
final class EvictReportedStore implements Search {
  private final LiveSettings<? extends Reported> settings;
  private final Clock clock;
  private final Eviction eviction;
  private @Nullable Long wellSinceNanos;
  private long candidate;
  private long candidateSinceNanos;

  /// @param description what its operators are called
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
      // A store that only waits out its recovery time makes way for one that is affected now.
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
