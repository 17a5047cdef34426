package dev.cairn.pd.monitoring.metrics;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreInfo.Condition;
import dev.cairn.pd.cluster.StoreStats;
import java.time.Duration;

/// The problems for which `pd_cluster_status` counts stores, with upstream's thresholds. A store
/// that has one is also counted under its [Condition].
enum StoreProblem {
  UNHEALTHY("store_unhealth_count"),
  SLOW("store_slow_count"),
  LOW_SPACE("store_low_space_count");

  private static final Duration UNHEALTHY_AFTER = Duration.ofMinutes(10);

  /// A store with fewer Regions and more free space is exempt from `low-space-ratio`.
  private static final int FEW_REGIONS = 100;

  private static final long AMPLE_BYTES = 8L << 30;

  private final String label;

  StoreProblem(String label) {
    this.label = label;
  }

  String label() {
    return label;
  }

  boolean affects(StoreInfo store, double lowSpaceRatio) {
    return switch (this) {
      case UNHEALTHY ->
          store.condition() == Condition.DISCONNECTED
              && store.millisSinceHeartbeat() > UNHEALTHY_AFTER.toMillis();
      case SLOW -> store.condition() == Condition.UP && store.stats().hasSlowDisk();
      case LOW_SPACE ->
          store.stats().isLowOnSpace()
              || (store.condition() != Condition.DOWN && exceeds(store.stats(), lowSpaceRatio));
    };
  }

  private static boolean exceeds(StoreStats stats, double lowSpaceRatio) {
    boolean isExempt = stats.regionCount() < FEW_REGIONS && stats.available() > AMPLE_BYTES;
    return !isExempt
        && (double) stats.available() < (double) stats.capacity() * (1 - lowSpaceRatio);
  }
}
