package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.StoreInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A condition that a store reports about itself and that makes it unfit to lead, together with the
/// currently evicted store.
interface EvictionCondition extends SchedulerConfig {
  /// The evicted store's id, or an empty list.
  List<Long> evicted();

  /// The config change that sets the evicted store. An empty string clears it.
  Map<String, String> evictionChange(String store);

  /// Whether the store reports the condition.
  boolean isReportedBy(StoreInfo store);

  /// Whether the condition is severe enough to evict the store's leaders.
  boolean requiresEviction(StoreInfo store, SchedulerClusterView view);

  /// How long the condition must last before eviction.
  default Duration confirmationTime() {
    return Duration.ZERO;
  }

  /// Whether the store no longer has the condition.
  boolean isClearedOn(StoreInfo store);

  /// How long the store must be healthy before eviction ends.
  Duration recoveryTime();
}
