package dev.cairn.pd.config;

import dev.cairn.base.config.ByteSize;
import java.time.Duration;

/// Scheduling limits and thresholds, the store down time and the GC life time.
///
/// A schedule limit is the maximum number of concurrent operators of one kind; 0 disables that
/// kind.
///
/// @param maxStoreDownTime a store without heartbeats for this long is Down, and its replicas are
///   replaced
/// @param maxMergeRegionSize a larger Region is not merged into its neighbour; 0 disables merging
/// @param maxMergeRegionKeys the same limit as a key count; 0 means 10,000 per MiB of the size
///   limit
/// @param splitMergeInterval how long a Region is not merged after it splits or PD starts
/// @param mergeScheduleLimit limits merges
/// @param leaderScheduleLimit limits leader transfers for balancing
/// @param regionScheduleLimit limits replica moves for balancing
/// @param replicaScheduleLimit limits replica repairs: additions, replacements and removals
/// @param hotRegionScheduleLimit limits hot Region operators
/// @param hotRegionCacheHitsThreshold the number of ten-second periods a Region must be hot before
///   it is scheduled
/// @param maxSnapshotCount a store that is sending or receiving more snapshots gets no replicas
/// @param lowSpaceRatio a store whose disk usage exceeds this ratio gets no replicas
/// @param tolerantSizeRatio the tolerated imbalance between stores, in average Regions (or in
///   leaders, for leader balancing); 0 lets PD choose
/// @param leaderSchedulePolicy whether leaders are balanced by count or by size
/// @param enableLocationReplacement whether replicas move to improve isolation
/// @param haltScheduling stops balancing; replicas are still repaired
/// @param gcLifeTime how long overwritten versions stay readable; 0 keeps them forever
public record ScheduleConfig(
    Duration maxStoreDownTime,
    ByteSize maxMergeRegionSize,
    long maxMergeRegionKeys,
    Duration splitMergeInterval,
    int mergeScheduleLimit,
    int leaderScheduleLimit,
    int regionScheduleLimit,
    int replicaScheduleLimit,
    int hotRegionScheduleLimit,
    int hotRegionCacheHitsThreshold,
    int maxSnapshotCount,
    double lowSpaceRatio,
    double tolerantSizeRatio,
    LeaderPolicy leaderSchedulePolicy,
    boolean enableLocationReplacement,
    boolean haltScheduling,
    Duration gcLifeTime) {
  /// The upstream defaults.
  public static final ScheduleConfig DEFAULT =
      of(
          /* maxStoreDownTime= */ Duration.ofMinutes(30),
          /* maxMergeRegionSize= */ ByteSize.ofMib(54),
          /* maxMergeRegionKeys= */ 0,
          /* splitMergeInterval= */ Duration.ofHours(1),
          /* mergeScheduleLimit= */ 8);

  public ScheduleConfig {
    require(maxStoreDownTime.isPositive(), "max-store-down-time must be positive");
    require(maxMergeRegionKeys >= 0, "max-merge-region-keys must not be negative");
    require(!splitMergeInterval.isNegative(), "split-merge-interval must not be negative");
    requireNonNegative("merge-schedule-limit", mergeScheduleLimit);
    requireNonNegative("leader-schedule-limit", leaderScheduleLimit);
    requireNonNegative("region-schedule-limit", regionScheduleLimit);
    requireNonNegative("replica-schedule-limit", replicaScheduleLimit);
    requireNonNegative("hot-region-schedule-limit", hotRegionScheduleLimit);
    requireNonNegative("hot-region-cache-hits-threshold", hotRegionCacheHitsThreshold);
    requireNonNegative("max-snapshot-count", maxSnapshotCount);
    require(
        lowSpaceRatio > 0 && lowSpaceRatio <= 1,
        "low-space-ratio must be greater than 0 and at most 1");
    require(tolerantSizeRatio >= 0, "tolerant-size-ratio must not be negative");
    require(!gcLifeTime.isNegative(), "gc-life-time must not be negative");
  }

  /// The measure by which leaders are balanced.
  public enum LeaderPolicy {
    /// The number of leaders on a store.
    COUNT,
    /// The total size of the Regions that a store leads.
    SIZE
  }

  /// The upstream defaults, except for the given values.
  public static ScheduleConfig of(
      Duration maxStoreDownTime,
      ByteSize maxMergeRegionSize,
      long maxMergeRegionKeys,
      Duration splitMergeInterval,
      int mergeScheduleLimit) {
    return new ScheduleConfig(
        maxStoreDownTime,
        maxMergeRegionSize,
        maxMergeRegionKeys,
        splitMergeInterval,
        mergeScheduleLimit,
        /* leaderScheduleLimit= */ 4,
        /* regionScheduleLimit= */ 2048,
        /* replicaScheduleLimit= */ 64,
        /* hotRegionScheduleLimit= */ 4,
        /* hotRegionCacheHitsThreshold= */ 3,
        /* maxSnapshotCount= */ 64,
        /* lowSpaceRatio= */ 0.8,
        /* tolerantSizeRatio= */ 0,
        /* leaderSchedulePolicy= */ LeaderPolicy.COUNT,
        /* enableLocationReplacement= */ true,
        /* haltScheduling= */ false,
        /* gcLifeTime= */ Duration.ofMinutes(10));
  }

  private static void requireNonNegative(String name, int limit) {
    require(limit >= 0, name + " must not be negative");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
