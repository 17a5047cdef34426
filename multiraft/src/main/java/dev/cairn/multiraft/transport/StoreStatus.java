package dev.cairn.multiraft.transport;

/// The disk health and zone that a store reports to other stores.
///
/// @param diskLatencyMillis of its slower disk, negative if unknown
/// @param diskHung whether an operation has been blocked beyond the hang threshold
/// @param zone its zone label, empty if it has none
public record StoreStatus(long diskLatencyMillis, boolean diskHung, String zone) {
  /// Of a store from a release that sends no status.
  public static final StoreStatus UNKNOWN = new StoreStatus(-1, false, "");

  /// Whether the store has reported its disks.
  public boolean isKnown() {
    return diskLatencyMillis >= 0;
  }
}
