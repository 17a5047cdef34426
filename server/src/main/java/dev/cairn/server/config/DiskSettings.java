package dev.cairn.server.config;

import dev.cairn.store.health.DiskThresholds;
import java.time.Duration;

/// The `[disk]` section: how a store deals with slow and hung disks.
///
/// @param slowThreshold the sustained latency at which a disk is slow
/// @param hangThreshold how long one operation may block before the disk is hung
/// @param evictLeaders whether a degraded store hands its leaders over by itself
/// @param readThreads threads for point reads and transaction commands that miss the cache
public record DiskSettings(
    Duration slowThreshold, Duration hangThreshold, boolean evictLeaders, int readThreads) {
  private static final int READ_THREADS_MAX = 1024;

  /// For SSDs and cloud volumes.
  public static final DiskSettings DEFAULT = StoreDefaults.disk();

  public DiskSettings {
    ConfigChecks.requireDuration("slow-threshold", slowThreshold, Duration.ofMillis(10));
    // Below a second, idle stores may not have noticed a hang that affects all disks.
    ConfigChecks.requireDuration("hang-threshold", hangThreshold, Duration.ofSeconds(1));
    if (hangThreshold.compareTo(slowThreshold) <= 0) {
      throw new IllegalArgumentException("hang-threshold must be greater than slow-threshold");
    }
    if (readThreads < 1 || readThreads > READ_THREADS_MAX) {
      throw new IllegalArgumentException(
          "read-threads must be between 1 and " + READ_THREADS_MAX + ", not " + readThreads);
    }
  }

  DiskThresholds thresholds() {
    return new DiskThresholds(slowThreshold, hangThreshold, evictLeaders);
  }
}
