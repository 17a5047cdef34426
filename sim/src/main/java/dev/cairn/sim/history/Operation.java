package dev.cairn.sim.history;

/// One register operation in a history. Times are nanoseconds of a clock that all clients share.
///
/// @param number the position in invocation order, from 0
/// @param client a client has one operation in flight at a time
/// @param answered [#NEVER] if and only if the outcome is unknown
public record Operation(
    int number, int client, long asked, long answered, Call call, Outcome outcome) {
  /// The completion time of an operation with an unknown outcome.
  public static final long NEVER = Long.MAX_VALUE;

  /// Rejects times that contradict each other or the outcome.
  public Operation {
    if (answered < asked) {
      throw new IllegalArgumentException(
          "completed at " + answered + " before its invocation at " + asked);
    }
    if ((answered == NEVER) != (outcome instanceof Outcome.Unknown)) {
      throw new IllegalArgumentException(
          "the completion time must be NEVER if and only if the outcome is unknown: " + outcome);
    }
  }

  public String key() {
    return call.key();
  }
}
