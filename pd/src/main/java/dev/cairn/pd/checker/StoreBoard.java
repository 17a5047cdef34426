package dev.cairn.pd.checker;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What checkers see of the stores.
public interface StoreBoard {
  /// The store with that id, or null.
  @Nullable Store store(long id);

  /// All stores, by id.
  List<Store> stores();

  /// Peers on the store, those on their way to it included.
  int peers(long store);

  /// Leaders on the store.
  int leaders(long store);

  /// Whether a Region is placed no worse if its replica moves from one store to another.
  default boolean mayMove(RegionInfo region, long from, long to) {
    return true;
  }

  /// Whether that store may get the leadership of a Region.
  default boolean mayLead(RegionInfo region, long store) {
    return true;
  }

  /// Whether the store has a slow disk while some other store reports healthy ones.
  default boolean isSlow(long id) {
    var store = store(id);
    return store != null
        && store.stats().hasSlowDisk()
        && stores().stream()
            .anyMatch(other ->
                other.isLive() && other.stats().slowScore() > 0 && other.stats().hasHealthyDisks());
  }

  /// Whether the store has stopped sending heartbeats, but is not given up yet.
  default boolean isDisconnected(long id) {
    var store = store(id);
    return store != null && store.condition() == Store.Condition.DISCONNECTED;
  }

  /// Whether a learner on the store `current` is stuck, and would not be on `alternative`.
  default boolean shouldReplaceLearner(long current, @Nullable Store alternative) {
    return (isDisconnected(current) || isSlow(current))
        && alternative != null
        && !isSlow(alternative.id());
  }
}
