package dev.cairn.client.saga.internal;

/// How far a run has come.
///
/// @param step the index of the step that is called next, and that may have been called already; 0
///   once the run is finished
/// @param failure why the run is compensated; empty if it is not
/// @param lastError why the last call of `step` failed; empty if none did
public record RunProgress(Phase phase, int step, String failure, String lastError) {
  /// The progress of a new run.
  public static final RunProgress START = new RunProgress(Phase.RUNNING, 0, "", "");

  /// Moves on to a step that has not failed yet.
  public RunProgress at(Phase nextPhase, int nextStep) {
    return new RunProgress(nextPhase, nextStep, failure, "");
  }

  /// Stays at the step after a failed call.
  public RunProgress withError(String error) {
    return new RunProgress(phase, step, failure, error);
  }

  /// Begins to compensate with the current step, because an earlier call of it may have had effect.
  public RunProgress abort(String reason) {
    return new RunProgress(Phase.COMPENSATING, step, reason, "");
  }
}
