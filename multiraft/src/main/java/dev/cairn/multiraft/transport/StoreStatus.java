package dev.cairn.multiraft.transport;

import dev.cairn.engine.replicated.DiskUsage;

/// The disk health and zone that a store reports to other stores.
///
/// @param diskLatencyMillis of its slower disk, negative if unknown
/// @param diskHung whether an operation has been blocked beyond the hang threshold
/// @param zone its zone label, empty if it has none
/// @param diskUsage how full its disk is; hibernated Regions send no other message that tells
public record StoreStatus(
    long diskLatencyMillis, boolean diskHung, String zone, DiskUsage diskUsage) {
  /// Of a store from a release that sends no status.
  public static final StoreStatus UNKNOWN = new StoreStatus(-1, false, "");

  /// Of a store with enough space.
  public StoreStatus(long diskLatencyMillis, boolean diskHung, String zone) {
    this(diskLatencyMillis, diskHung, zone, DiskUsage.NORMAL);
  }

  public StoreStatus with(DiskUsage usage) {
    return new StoreStatus(diskLatencyMillis, diskHung, zone, usage);
  }

  /// Whether the store has reported its disks.
  public boolean isKnown() {
    return diskLatencyMillis >= 0;
  }
}
