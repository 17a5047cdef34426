package dev.cairn.pd.cluster;

/// An event that drives a store's state transitions in [StoreStateMachine].
public enum StoreEvent {
  /// The store now holds its share of the replicas.
  PREPARED,
  /// Removal was requested; the replicas move away first.
  DELETED,
  /// Forced removal was requested; the store's data is treated as lost.
  DESTROYED,
  /// The removal was cancelled.
  DELETE_CANCELLED,
  /// No replicas remain on the store.
  DRAINED,
  /// A new store started at the same address, so the old process is dead.
  REPLACED,
  /// Unsafe recovery declared the store permanently failed.
  LOST
}
