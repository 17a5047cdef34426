package dev.cairn.raft.membership;

/// The result of a [ChangeCalculator] call.
public sealed interface ChangeOutcome {
  /// The change is valid and produces this configuration.
  record Changed(ConfState configuration) implements ChangeOutcome {}

  /// The change is invalid in the current configuration.
  ///
  /// @param reason a message for operators
  record Refused(String reason) implements ChangeOutcome {}
}
