package dev.cairn.sim.history;

import java.util.List;

/// One list-append transaction in a history. Times are nanoseconds of a clock that all clients
/// share.
///
/// @param number unique within the history, from 0
/// @param client a client runs one transaction at a time
/// @param completedAt [RegisterOperation#NEVER] if the status is [Status#UNKNOWN]
public record ListTransaction(
    int number, int client, long invokedAt, long completedAt, List<Step> steps, Status status) {
  public ListTransaction {
    steps = List.copyOf(steps);
  }

  /// The transaction's outcome, as far as its client knows.
  public enum Status {
    COMMITTED,
    /// It had no effect and never will.
    ABORTED,
    /// It may have committed.
    UNKNOWN
  }

  /// A read of or an append to one list.
  public sealed interface Step {
    String key();

    /// Appends a value that is unique within that list.
    record Append(String key, long value) implements Step {}

    /// Reads the whole list, including the transaction's own earlier appends.
    record Read(String key, List<Long> values) implements Step {
      public Read {
        values = List.copyOf(values);
      }
    }
  }
}
