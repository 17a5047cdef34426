package dev.cairn.pd.schedule.operator;

/// An operator and its current or final state.
///
/// @param reason why it was cancelled or replaced; otherwise empty
public record OperatorStatus(Operator operator, State state, String reason) {
  /// The state of an operator.
  public enum State {
    /// In progress.
    RUNNING,
    /// All steps are done.
    SUCCESS,
    /// Not finished within its timeout.
    TIMEOUT,
    /// Cancelled because it no longer applies.
    CANCEL,
    /// Replaced by a higher-priority operator on the same Region.
    REPLACE
  }
}
