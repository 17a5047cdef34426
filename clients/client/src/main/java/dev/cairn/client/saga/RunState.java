package dev.cairn.client.saga;

/// The state of a run.
public enum RunState {
  /// The actions or tries are being called. The outcome is open.
  RUNNING,
  /// Every try has succeeded, and the confirms are being called. The run will be completed.
  CONFIRMING,
  /// The compensations or cancels are being called. The run will be compensated.
  COMPENSATING,
  /// Finished: every step is done.
  COMPLETED,
  /// Finished: every step that may have taken effect is undone.
  COMPENSATED
}
