package dev.cairn.store.flow;

/// The thresholds of write flow control.
///
/// @param l0FilesPaced L0 files in one column family from which writes are delayed
/// @param l0FilesMax L0 files in one column family at which all writes are rejected
/// @param pendingSoftBytes pending compaction bytes at which some writes are rejected
/// @param pendingHardBytes pending compaction bytes at which all writes are rejected
public record FlowLimits(
    int l0FilesPaced, int l0FilesMax, long pendingSoftBytes, long pendingHardBytes) {
  /// Disables flow control.
  public static final FlowLimits OFF =
      new FlowLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

  public FlowLimits {
    if (l0FilesMax < 1 || pendingSoftBytes < 1 || pendingHardBytes < pendingSoftBytes) {
      throw new IllegalArgumentException(
          "flow control limits must be positive, and the hard limit must not be below the soft limit");
    }
  }
}
