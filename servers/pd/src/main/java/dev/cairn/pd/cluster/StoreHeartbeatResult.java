package dev.cairn.pd.cluster;

/// The result of a store heartbeat.
public enum StoreHeartbeatResult {
  /// The heartbeat was accepted.
  ACCEPTED,
  /// The store is not registered.
  UNKNOWN,
  /// The store is no longer part of the cluster and should stop.
  TOMBSTONE
}
