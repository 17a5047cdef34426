package dev.cairn.pd.config;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import java.time.Duration;

/// Scheduling limits and thresholds, the store down time and the GC life time.
///
/// A schedule limit is the maximum number of concurrent operators of one kind; 0 disables that
/// kind.
///
/// @param maxStoreDownTime Time without a heartbeat after which a store is Down and its replicas
///   are replaced. Not 0.
/// @param maxMergeRegionSize Largest Region that is merged into an adjacent one. 0 disables
///   merging. A bare number means MiB, as in upstream PD, but bytes from 16384 up.
/// @param maxMergeRegionKeys Largest number of keys in a Region that is merged. 0 means 10,000 per
///   MiB of `max-merge-region-size`.
/// @param splitMergeInterval How long a Region is not merged after it splits or PD starts.
/// @param mergeScheduleLimit Limit on concurrent merges.
/// @param leaderScheduleLimit Limit on concurrent leader transfers that balance stores.
/// @param regionScheduleLimit Limit on concurrent replica moves that balance stores.
/// @param replicaScheduleLimit Limit on concurrent replica repairs: additions, replacements and
///   removals.
/// @param hotRegionScheduleLimit Limit on concurrent operators that spread hot Regions.
/// @param hotRegionCacheHitsThreshold Number of ten-second periods for which a Region must be hot
///   before it is scheduled.
/// @param maxSnapshotCount A store that is sending or receiving more snapshots than this gets no
///   new replicas.
/// @param lowSpaceRatio Share of its disk in use above which balancing moves replicas by free space
///   instead of Region size. Greater than 0, at most 1. A store with less than 5% free gets no new
///   replicas at all.
/// @param tolerantSizeRatio Tolerated imbalance between stores, in average Regions (or in leaders,
///   for leader balancing). 0 lets PD choose.
/// @param leaderSchedulePolicy Whether leaders are balanced by their `count` or by the total `size`
///   of their Regions.
/// @param enableLocationReplacement Whether replicas are moved to spread them better across the
///   location labels.
/// @param haltScheduling Whether to stop all schedulers. Replicas are still repaired.
/// @param gcLifeTime How long overwritten and deleted versions stay readable. 0 keeps them forever.
public record ScheduleConfig(
    @Default("30m") Duration maxStoreDownTime,
    @Default("54MiB") ByteSize maxMergeRegionSize,
    @Default("0") long maxMergeRegionKeys,
    @Default("1h") Duration splitMergeInterval,
    @Default("8") int mergeScheduleLimit,
    @Default("4") int leaderScheduleLimit,
    @Default("2048") int regionScheduleLimit,
    @Default("64") int replicaScheduleLimit,
    @Default("4") int hotRegionScheduleLimit,
    @Default("3") int hotRegionCacheHitsThreshold,
    @Default("64") int maxSnapshotCount,
    @Default("0.8") double lowSpaceRatio,
    @Default("0.0") double tolerantSizeRatio,
    @Default("count") LeaderPolicy leaderSchedulePolicy,
    @Default("true") boolean enableLocationReplacement,
    @Default("false") boolean haltScheduling,
    @Default("10m") Duration gcLifeTime) {
  /// The upstream defaults.
  public static final ScheduleConfig DEFAULT = ConfigRecords.defaults(ScheduleConfig.class);

  public ScheduleConfig {
    checkArgument(maxStoreDownTime.isPositive(), "max-store-down-time must be positive");
    checkArgument(maxMergeRegionKeys >= 0, "max-merge-region-keys must not be negative");
    checkArgument(!splitMergeInterval.isNegative(), "split-merge-interval must not be negative");
    requireNonNegative("merge-schedule-limit", mergeScheduleLimit);
    requireNonNegative("leader-schedule-limit", leaderScheduleLimit);
    requireNonNegative("region-schedule-limit", regionScheduleLimit);
    requireNonNegative("replica-schedule-limit", replicaScheduleLimit);
    requireNonNegative("hot-region-schedule-limit", hotRegionScheduleLimit);
    requireNonNegative("hot-region-cache-hits-threshold", hotRegionCacheHitsThreshold);
    requireNonNegative("max-snapshot-count", maxSnapshotCount);
    checkArgument(
        lowSpaceRatio > 0 && lowSpaceRatio <= 1,
        "low-space-ratio must be greater than 0 and at most 1");
    checkArgument(tolerantSizeRatio >= 0, "tolerant-size-ratio must not be negative");
    checkArgument(!gcLifeTime.isNegative(), "gc-life-time must not be negative");
  }

  /// The measure by which leaders are balanced.
  public enum LeaderPolicy {
    /// The number of leaders on a store.
    COUNT,
    /// The total size of the Regions that a store leads.
    SIZE
  }

  private static void requireNonNegative(String name, int limit) {
    checkArgument(limit >= 0, "%s must not be negative", name);
  }
}
