package dev.cairn.store.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import java.time.Duration;

/// The `[disk]` section: detection and handling of slow and hung disks and of corrupt files.
///
/// @param slowThreshold Sustained latency at which a disk counts as slow. At least 10ms.
/// @param hangThreshold How long one operation may block before the disk counts as hung. At least
///   1s, and greater than `slow-threshold`.
/// @param evictLeaders Whether a store with a slow or hung disk transfers its leaders away.
/// @param readThreads Number of threads for point reads and transaction commands that miss the
///   block cache, 1 to 1024.
/// @param scrubBytesPerSec Average rate at which data files are verified in the background. 0 turns
///   the scrub off.
/// @param scrubInterval Least time between the starts of two scrub passes. At least 1s.
public record DiskSettings(
    @Default("100ms") @Online(AT_ONCE) Duration slowThreshold,
    @Default("1s") @Online(AT_ONCE) Duration hangThreshold,
    @Default("true") @Online(AT_ONCE) boolean evictLeaders,
    @Default("48") int readThreads,
    @Default("8MiB") @Online(AT_ONCE) ByteSize scrubBytesPerSec,
    @Default("1d") @Online(AT_ONCE) Duration scrubInterval) {
  private static final int READ_THREADS_MAX = 1024;

  /// Suits SSDs and cloud volumes.
  public static final DiskSettings DEFAULT = ConfigRecords.defaults(DiskSettings.class);

  public DiskSettings {
    ConfigChecks.requireDuration("slow-threshold", slowThreshold, Duration.ofMillis(10));
    ConfigChecks.requireDuration("scrub-interval", scrubInterval, Duration.ofSeconds(1));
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
}
