package dev.cairn.raft.simulation;

/// A violation of a Raft safety property.
final class SafetyViolation extends AssertionError {
  private static final long serialVersionUID = 1L;

  SafetyViolation(String message) {
    super(message);
  }
}
