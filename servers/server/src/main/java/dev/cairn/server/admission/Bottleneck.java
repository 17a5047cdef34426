package dev.cairn.server.admission;

import java.util.Locale;

/// The resource for lack of which a store sheds a request.
public enum Bottleneck {
  /// Requests wait for a thread.
  CPU,
  /// Requests wait for the Raft log, the engine or its compactions.
  DISK,
  /// Writes wait for followers.
  REPLICATION,
  /// A [MemoryQuota] is exhausted.
  MEMORY,
  /// Too many transactions wait for one key.
  LOCK,

  /// No completed request shows a cause, as when a Region completes nothing.
  UNKNOWN;

  /// The name in metrics, logs and heartbeats.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
