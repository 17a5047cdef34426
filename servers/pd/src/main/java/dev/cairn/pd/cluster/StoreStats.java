package dev.cairn.pd.cluster;

import java.util.Set;

/// The statistics in a store heartbeat. Sizes are in bytes.
///
/// @param capacity the disk's capacity
/// @param available the disk's free space
/// @param usedSize the space used by the store's data
/// @param startTime the process start time in Unix seconds
/// @param busy whether the store asks not to be given more work
/// @param slowScore 1 (healthy) to 100 (stalled), or 0 if not reported
/// @param stopping whether the store is about to shut down
/// @param damagedRegions the Regions whose peer there overlaps a corrupt data file

public record StoreStats(
    long capacity,
    long available,
    long usedSize,
    long regionCount,
    long startTime,
    Snapshots snapshots,
    boolean busy,
    long slowScore,
    boolean stopping,
    StoreLoad load,
    Set<Long> damagedRegions) {
  private static final int SUSPECT_SCORE = 20;
  private static final int SLOW_SCORE = 80;

  /// The statistics of a store that has not sent a heartbeat yet.
  public static final StoreStats NONE =
      new StoreStats(
          0, 0, 0, 0, 0, new Snapshots(0, 0, 0), false, 0, false, StoreLoad.UNKNOWN, Set.of());

  /// The numbers of snapshots in progress.
  public record Snapshots(long sending, long receiving, long applying) {}

  /// Whether the disk is too full for more replicas: less than 5% is free.
  public boolean isLowOnSpace() {
    return capacity > 0 && spaceForReplicas() < 0;
  }

  /// How much more the disk takes until it is low on space.
  public long spaceForReplicas() {
    return available - capacity / 20;
  }

  /// Whether the slow score says that a disk is slow or hung.
  public boolean hasSlowDisk() {
    return slowScore >= SLOW_SCORE;
  }

  /// Whether the slow score says that the disks are clearly healthy.
  public boolean hasHealthyDisks() {
    return slowScore < SUSPECT_SCORE;
  }
}
