package dev.cairn.pd.cluster;

/// The load that a store reports for itself and its machine; 0 where not reported.
///
/// @param cpuPercent CPU usage over all of the machine's cores
/// @param memoryPercent the machine's memory usage
/// @param writeMillis the recent average time for a write to reach a quorum
public record StoreLoad(long cpuPercent, long memoryPercent, long writeMillis) {
  /// No load reported.
  public static final StoreLoad UNKNOWN = new StoreLoad(0, 0, 0);
}
