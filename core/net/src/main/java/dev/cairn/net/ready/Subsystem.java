package dev.cairn.net.ready;

/// The category under which a readiness check is listed.
public enum Subsystem {
  /// The storage engine.
  STORAGE,
  /// Raft replication.
  RAFT,
  /// Background threads.
  WORKERS,
  /// Communication with PD.
  SCHEDULING,
  /// Machine resources.
  RESOURCES,
  /// Version compatibility within the cluster.
  VERSIONS,
  /// Plug-in checks.
  CUSTOM
}
