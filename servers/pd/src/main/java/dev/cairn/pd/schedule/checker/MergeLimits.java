package dev.cairn.pd.schedule.checker;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.pd.config.ScheduleConfig;
import java.time.Duration;
import java.util.Map;

/// Thresholds for merging Regions. A merged Region must stay well below the size at which a store
/// splits it. PD does not know the stores' thresholds and assumes three times `maxBytes` and
/// `maxKeys`.
///
/// @param maxBytes a larger Region is not merged into another; 0 disables merging
/// @param maxKeys the same limit as a key count
/// @param interval how long a Region is exempt after it splits or PD starts
/// @param concurrent the maximum number of merges in progress
public record MergeLimits(long maxBytes, long maxKeys, Duration interval, int concurrent) {
  /// Disables merging.
  public static final MergeLimits NEVER = new MergeLimits(0, 0, Duration.ofHours(1), 0);

  private static final int MERGED_SIZE_FACTOR = 3;
  private static final long KEYS_PER_MEBIBYTE = 10_000;

  /// The limits configured in `config`.
  public static MergeLimits of(ScheduleConfig config) {
    long bytes = config.maxMergeRegionSize().bytes();
    long keys =
        config.maxMergeRegionKeys() > 0
            ? config.maxMergeRegionKeys()
            : Math.ceilDiv(bytes * KEYS_PER_MEBIBYTE, 1 << 20);
    return new MergeLimits(bytes, keys, config.splitMergeInterval(), config.mergeScheduleLimit());
  }

  /// The default schedule configuration with these limits.
  public ScheduleConfig toScheduleConfig(Duration maxStoreDownTime) {
    return ConfigRecords.copy(
        ScheduleConfig.DEFAULT,
        Map.of(
            "maxStoreDownTime",
            maxStoreDownTime,
            "maxMergeRegionSize",
            new ByteSize(maxBytes),
            "maxMergeRegionKeys",
            maxKeys,
            "splitMergeInterval",
            interval,
            "mergeScheduleLimit",
            concurrent));
  }

  boolean isSmall(long bytes, long keys) {
    return bytes <= maxBytes && keys <= maxKeys;
  }

  boolean allowsMergedSize(long bytes, long keys) {
    return bytes <= MERGED_SIZE_FACTOR * maxBytes && keys <= MERGED_SIZE_FACTOR * maxKeys;
  }
}
