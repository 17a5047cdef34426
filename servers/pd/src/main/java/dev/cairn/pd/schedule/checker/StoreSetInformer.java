package dev.cairn.pd.schedule.checker;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The view of the stores that checkers use.
public interface StoreSetInformer {
  /// The store with that id, or null.
  @Nullable StoreInfo store(long id);

  /// All stores, ordered by id.
  List<StoreInfo> stores();

  /// The number of peers on the store, including those that operators are adding.
  int peerCount(long store);

  /// The number of leaders on the store.
  int leaderCount(long store);

  /// Whether moving the replica between these stores keeps the placement at least as good.
  boolean mayMove(RegionInfo region, long from, long to);

  /// Whether the Region's leader may be transferred to the store.
  boolean mayLead(RegionInfo region, long store);

  /// Whether the store has a slow disk while some other store reports healthy ones.
  default boolean isSlow(long id) {
    var store = store(id);
    return store != null
        && store.stats().hasSlowDisk()
        && stores().stream()
            .anyMatch(other ->
                other.isLive() && other.stats().slowScore() > 0 && other.stats().hasHealthyDisks());
  }

  /// Whether the store fails its health checks, or has done so repeatedly. It gets a leader that
  /// must move only if no other store can take it.
  boolean isUnreliable(long id);

  /// Whether the store has stopped sending heartbeats but is not yet Down.
  default boolean isDisconnected(long id) {
    var store = store(id);
    return store != null && store.condition() == StoreInfo.Condition.DISCONNECTED;
  }

  /// Whether a learner on the store `current` is stuck, and would not be on `alternative`.
  default boolean shouldReplaceLearner(long current, @Nullable StoreInfo alternative) {
    return (isDisconnected(current) || isSlow(current))
        && alternative != null
        && !isSlow(alternative.id());
  }
}
