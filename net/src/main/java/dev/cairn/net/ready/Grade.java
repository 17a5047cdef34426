package dev.cairn.net.ready;

/// The readiness level of a process.
public enum Grade {
  /// The process serves requests.
  BASIC,
  /// The process has also caught up and its background work is healthy, so a rolling restart can
  /// proceed to the next one.
  FULL
}
