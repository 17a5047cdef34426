package dev.cairn.client.saga.internal;

/// The stored state of a run.
public enum Phase {
  RUNNING(1),
  CONFIRMING(2),
  COMPENSATING(3),
  COMPLETED(4),
  COMPENSATED(5);

  /// Part of the stored format.
  final int code;

  Phase(int code) {
    this.code = code;
  }

  /// Whether the run can no longer change.
  public boolean isFinished() {
    return this == COMPLETED || this == COMPENSATED;
  }
}
