package dev.cairn.net.ready;

/// The readiness level of a process.
public enum ReadinessLevel {
  /// The process serves requests.
  BASIC,
  /// The process has also caught up and its background work is healthy, so a rolling restart can
  /// proceed to the next one.
  FULL,
  /// Nothing needs an operator's attention either. Checks of this grade report problems that can
  /// last long and that taking the process out of service would not help.
  ADVISORY
}
