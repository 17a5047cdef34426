package dev.cairn.store.health;

/// The health of one disk at one sample.
///
/// A store compares its own `degradedMillis`, which rises late and falls early, with the others'
/// `latencyMillis`, which rises early and falls late. So disks that slow down or recover together
/// never look different.
///
/// @param score 1 (healthy) to 100
/// @param latencyMillis the higher of the current and the recent median latency
/// @param degradedMillis 0 if healthy, the lower of the two if slow, the duration of a hang
/// @param hung whether an operation has been blocked beyond the hang threshold
public record DiskState(int score, long latencyMillis, long degradedMillis, boolean hung) {
  /// From this score on a disk is not fully healthy.
  public static final int SUSPECT_SCORE = 20;

  /// From this score on a disk is slow, also for PD and client-go.
  public static final int SLOW_SCORE = 80;

  /// The highest score.
  public static final int MAX_SCORE = 100;

  static final DiskState HEALTHY = new DiskState(1, 0, 0, false);

  /// Whether the disk is slow or hung.
  public boolean isDegraded() {
    return degradedMillis > 0;
  }

  DiskState worst(DiskState other) {
    return new DiskState(
        Math.max(score, other.score),
        Math.max(latencyMillis, other.latencyMillis),
        Math.max(degradedMillis, other.degradedMillis),
        hung || other.hung);
  }
}
