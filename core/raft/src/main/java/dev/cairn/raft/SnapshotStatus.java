package dev.cairn.raft;

/// The result of sending a snapshot.
public enum SnapshotStatus {
  /// The receiver has the whole snapshot and has passed the message to its node.
  DELIVERED,
  /// It was lost or rejected, and will be requested again.
  FAILED
}
