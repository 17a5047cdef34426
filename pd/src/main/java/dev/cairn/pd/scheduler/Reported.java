package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.Store;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A condition that a store reports about itself and that makes it unfit to lead, together with the
/// currently evicted store.
interface Reported extends Pace {
  /// The evicted store's id, or an empty list.
  List<Long> evicted();

  /// The config change that sets the evicted store. An empty string clears it.
  Map<String, String> evicting(String store);

  /// Whether the store reports the condition.
  boolean isSeenOn(Store store);

  /// Whether the condition is severe enough to evict the store's leaders.
  boolean isUnbearableOn(Store store, ClusterView view);

  /// How long the condition must last before eviction.
  default Duration confirmation() {
    return Duration.ZERO;
  }

  /// Whether the store no longer has the condition.
  boolean isOverOn(Store store);

  /// How long the store must be healthy before eviction ends.
  Duration recovery();
}
