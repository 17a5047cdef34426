package dev.cairn.store.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;

/// The `[coprocessor]` section: size-based Region splits and buckets. The name is TiKV's.
///
/// @param regionSplitSize Target size of the Regions that a split produces. Not 0.
/// @param regionMaxSize Size at which a Region is split. At least `region-split-size`, or 0 for 1.5
///   times that.
/// @param regionSplitKeys Target number of transactional versions in the Regions that a split
///   produces. At least 1.
/// @param regionMaxKeys Number of transactional versions at which a Region is split. At least
///   `region-split-keys`, or 0 for 1.5 times that.
/// @param batchSplitLimit Maximum number of split keys in one split. At least 1.
/// @param enableRegionBucket Whether to report buckets, the sub-ranges of a Region, to PD for
///   clients.
/// @param regionBucketSize Target size of a bucket. Not 0. TiDB scans a Region's buckets in
///   parallel.
public record CoprocessorSettings(
    @Default("256MiB") @Online(AT_ONCE) ByteSize regionSplitSize,
    @Default("0B") @Online(AT_ONCE) ByteSize regionMaxSize,
    @Default("2560000") @Online(AT_ONCE) long regionSplitKeys,
    @Default("0") @Online(AT_ONCE) long regionMaxKeys,
    @Default("10") @Online(AT_ONCE) int batchSplitLimit,
    @Default("true") boolean enableRegionBucket,
    @Default("16MiB") ByteSize regionBucketSize) {
  public static final CoprocessorSettings DEFAULT =
      ConfigRecords.defaults(CoprocessorSettings.class);

  public CoprocessorSettings {
    ConfigChecks.requireNonZero("region-split-size", regionSplitSize);
    ConfigChecks.requireAtLeastOne("batch-split-limit", batchSplitLimit);
    ConfigChecks.requireAtLeastOne("region-split-keys", regionSplitKeys);
    if (regionMaxSize.bytes() != 0 && regionMaxSize.bytes() < regionSplitSize.bytes()) {
      throw new IllegalArgumentException("region-max-size must not be below region-split-size");
    }
    ConfigChecks.requireNonZero("region-bucket-size", regionBucketSize);
    if (regionMaxKeys != 0 && regionMaxKeys < regionSplitKeys) {
      throw new IllegalArgumentException("region-max-keys must not be below region-split-keys");
    }
  }

  /// `region-max-size` in bytes, with its default resolved.
  public long maxBytes() {
    return orOneAndAHalf(regionMaxSize.bytes(), regionSplitSize.bytes());
  }

  /// `region-max-keys`, with its default resolved.
  public long maxKeys() {
    return orOneAndAHalf(regionMaxKeys, regionSplitKeys);
  }

  /// The target size of a bucket, or 0 for no buckets.
  public long bucketBytes() {
    return enableRegionBucket ? regionBucketSize.bytes() : 0;
  }

  private static long orOneAndAHalf(long max, long target) {
    if (max != 0) {
      return max;
    }
    return target > Long.MAX_VALUE / 2 ? Long.MAX_VALUE : target + target / 2;
  }
}
