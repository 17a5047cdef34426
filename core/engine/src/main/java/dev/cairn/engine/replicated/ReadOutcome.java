package dev.cairn.engine.replicated;

/// The result of a request to read a Region.
public sealed interface ReadOutcome {
  /// The read may proceed through `view`.
  record Granted(RegionView view) implements ReadOutcome {}

  /// The read was rejected.
  record Refused(RegionError error) implements ReadOutcome {}
}
