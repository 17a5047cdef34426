package dev.cairn.multiraft.transport;

import dev.cairn.engine.replicated.DiskUsage;

/// The health and zone that a store reports to other stores.
///
/// @param diskLatencyMillis of its slower disk, negative if unknown
/// @param diskHung whether an operation has been blocked beyond the hang threshold
/// @param zone its zone label, empty if it has none
/// @param diskUsage how full its disk is; hibernated Regions send no other message that tells
/// @param pd whether it reaches PD
/// @param debtPercent its compaction debt, from 0 (it delays no write) to 100 (it rejects all)
public record StoreStatus(
    long diskLatencyMillis,
    boolean diskHung,
    String zone,
    DiskUsage diskUsage,
    PdConnection pd,
    int debtPercent,
    Phase phase) {

  /// Where a store is between its start and its shutdown. Leaders prefer the earlier constants.
  public enum Phase {
    /// Also of a store whose release reports no phase.
    SERVING,
    /// The store has started, and its peers lag or know no leader yet.
    CATCHING_UP,
    /// The store is shutting down, or has done so.
    STOPPING
  }

  /// The state of a store's connection to PD.
  public enum PdConnection {
    /// Recently changed, or not reported by the store's release.
    UNKNOWN,
    STABLE,
    LOST
  }

  /// Of a store that has sent no status.
  public static final StoreStatus UNKNOWN = new StoreStatus(-1, false, "");

  /// Of a store with enough space.
  public StoreStatus(long diskLatencyMillis, boolean diskHung, String zone) {
    this(
        diskLatencyMillis,
        diskHung,
        zone,
        DiskUsage.NORMAL,
        PdConnection.UNKNOWN,
        0,
        Phase.SERVING);
  }

  public StoreStatus with(DiskUsage usage) {
    return new StoreStatus(diskLatencyMillis, diskHung, zone, usage, pd, debtPercent, phase);
  }

  public StoreStatus with(PdConnection connection) {
    return new StoreStatus(
        diskLatencyMillis, diskHung, zone, diskUsage, connection, debtPercent, phase);
  }

  public StoreStatus withDebt(int percent) {
    return new StoreStatus(diskLatencyMillis, diskHung, zone, diskUsage, pd, percent, phase);
  }

  public StoreStatus with(Phase other) {
    return new StoreStatus(diskLatencyMillis, diskHung, zone, diskUsage, pd, debtPercent, other);
  }

  /// Whether the store has reported its disks.
  public boolean isKnown() {
    return diskLatencyMillis >= 0;
  }
}
