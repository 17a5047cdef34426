package dev.cairn.engine.replicated;

/// How full a store's disk is, in ascending order. In a request, the highest level at which it may
/// still be served.
public enum DiskUsage {
  /// Free space is above the reserve.
  NORMAL,
  /// Free space is below the reserve: writes that add data are rejected.
  ALMOST_FULL,
  /// Free space is below half the reserve: only writes that keep the store running are accepted.
  ALREADY_FULL;

  /// The fuller of the two levels.
  public DiskUsage max(DiskUsage other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
