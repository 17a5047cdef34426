package dev.cairn.pd.cluster;

/// What a store reports with its heartbeat. Sizes in bytes.
///
/// @param capacity of its disk
/// @param available on its disk
/// @param usedSize taken by its data
/// @param regionCount peers it holds
/// @param startTime when its process started, seconds since 1970
/// @param snapshots being sent, received and applied right now
/// @param busy it asks to be left alone
/// @param slowScore 1 (well) to 100 (hardly moving); 0 if it does not say
/// @param stopping it is about to stop
/// @param load how busy it is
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
    StoreLoad load) {
  private static final int SUSPECT_SCORE = 20;
  private static final int SLOW_SCORE = 80;

  /// Of a store that has not reported yet.
  public static final StoreStats NONE =
      new StoreStats(0, 0, 0, 0, 0, new Snapshots(0, 0, 0), false, 0, false, StoreLoad.UNKNOWN);

  /// Counts of snapshots.
  ///
  /// @param sending on their way out
  /// @param receiving on their way in
  /// @param applying being taken over
  public record Snapshots(long sending, long receiving, long applying) {}

  /// Whether the disk is too full to take more replicas: less than a twentieth is free.
  public boolean isLowOnSpace() {
    return capacity > 0 && available < capacity / 20;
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
