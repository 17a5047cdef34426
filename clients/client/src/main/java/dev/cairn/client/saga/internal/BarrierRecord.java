package dev.cairn.client.saga.internal;

/// The last operation that took effect for one step of one run.
public record BarrierRecord(State state, long updatedMillis) {
  /// The states of a step.
  public enum State {
    APPLIED(1),
    CONFIRMED(2),
    CANCELLED(3);

    /// Part of the stored format.
    final int code;

    State(int code) {
      this.code = code;
    }
  }
}
