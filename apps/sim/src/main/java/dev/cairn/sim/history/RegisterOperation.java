package dev.cairn.sim.history;

/// One register operation in a history. Times are nanoseconds of a clock that all clients share.
///
/// @param number the position in invocation order, from 0
/// @param client a client has one operation in flight at a time
/// @param completedAt [#NEVER] if and only if the outcome is unknown
public record RegisterOperation(
    int number,
    int client,
    long invokedAt,
    long completedAt,
    RegisterCall call,
    RegisterOutcome outcome) {
  /// The completion time of an operation with an unknown outcome.
  public static final long NEVER = Long.MAX_VALUE;

  /// Rejects times that contradict each other or the outcome.
  public RegisterOperation {
    if (completedAt < invokedAt) {
      throw new IllegalArgumentException(
          "completed at " + completedAt + " before its invocation at " + invokedAt);
    }
    if ((completedAt == NEVER) != (outcome instanceof RegisterOutcome.Unknown)) {
      throw new IllegalArgumentException(
          "the completion time must be NEVER if and only if the outcome is unknown: " + outcome);
    }
  }

  public String key() {
    return call.key();
  }
}
