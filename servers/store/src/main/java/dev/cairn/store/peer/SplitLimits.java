package dev.cairn.store.peer;

import dev.cairn.store.region.RegionSize;
import java.time.Duration;

/// The thresholds of size-based splits.
///
/// @param interval the time between split checks
/// @param refresh the time after which the size is measured again despite few writes, since
///   compacting deleted or expired data changes it too
/// @param splitBytes the target size of each part
/// @param maxBytes the size at which a Region is split
/// @param splitKeys the target number of transactional versions in each part
/// @param maxKeys the number of transactional versions at which a Region is split
/// @param batchSplitLimit the maximum number of split keys in one split
/// @param checkDiffBytes how much must be written to a Region before it is measured again, which
///   bounds how far it outgrows its limits
public record SplitLimits(
    Duration interval,
    Duration refresh,
    long splitBytes,
    long maxBytes,
    long splitKeys,
    long maxKeys,
    int batchSplitLimit,
    long checkDiffBytes) {
  private static final int CHECK_DIFF_DIVISOR = 16;

  /// TiKV's defaults.
  public static final SplitLimits DEFAULT =
      new SplitLimits(
          Duration.ofSeconds(10),
          Duration.ofMinutes(10),
          256L << 20,
          384L << 20,
          2_560_000,
          3_840_000,
          10);

  /// Limits with TiKV's default for `checkDiffBytes`, a sixteenth of `splitBytes`.
  public SplitLimits(
      Duration interval,
      Duration refresh,
      long splitBytes,
      long maxBytes,
      long splitKeys,
      long maxKeys,
      int batchSplitLimit) {
    this(
        interval,
        refresh,
        splitBytes,
        maxBytes,
        splitKeys,
        maxKeys,
        batchSplitLimit,
        splitBytes / CHECK_DIFF_DIVISOR);
  }

  /// Whether only the number of versions requires a split.
  public boolean isSplitByVersions(RegionSize size) {
    return size.bytes() < maxBytes && size.versions() >= maxKeys;
  }

  /// The number of parts to split a Region of that size into; 1 for no split.
  public int parts(RegionSize size) {
    if (size.bytes() < maxBytes && size.versions() < maxKeys) {
      return 1;
    }
    long wanted =
        Math.max(Math.ceilDiv(size.bytes(), splitBytes), Math.ceilDiv(size.versions(), splitKeys));
    return (int) Math.min(Math.max(2, wanted), batchSplitLimit + 1L);
  }
}
