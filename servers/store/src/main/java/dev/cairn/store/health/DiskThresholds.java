package dev.cairn.store.health;

import java.time.Duration;

/// The thresholds at which a disk counts as degraded.
///
/// @param slow the latency at which a disk is slow, if it lasts
/// @param hang the age of a blocked operation at which a disk is hung
/// @param evictLeaders whether the store reacts, or only reports
public record DiskThresholds(Duration slow, Duration hang, boolean evictLeaders) {
  /// Slow at 100 ms, hung at 1 s.
  public static final DiskThresholds DEFAULT =
      new DiskThresholds(Duration.ofMillis(100), Duration.ofSeconds(1), true);
}
