package dev.cairn.tools.drill;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a [DiskDrill].
///
/// @param pendingConfChange whether to start moving a replica off the store just after its disk
///   fails
/// @param syncDelay the time that `slow-disk` adds to each sync
/// @param preload see [DiskFault]
public record DiskDrillConfig(
    WorkloadType workload,
    boolean pendingConfChange,
    int warmUpSeconds,
    int faultSeconds,
    Duration syncDelay,
    @Nullable Path preload) {
  /// The load that runs during the drill.
  public enum WorkloadType {
    RAW,
    TPCC
  }
}
