package dev.cairn.sim.history;

import java.util.List;

/// One list-append transaction in a history. Times are nanoseconds of a clock that all clients
/// share.
///
/// @param number unique within the history, from 0
/// @param client a client runs one transaction at a time
/// @param answered [Operation#NEVER] if the status is [Ending#UNKNOWN]
public record Transaction(
    int number, int client, long asked, long answered, List<Step> steps, Ending ending) {
  public Transaction {
    steps = List.copyOf(steps);
  }

  /// The transaction's outcome, as far as its client knows.
  public enum Ending {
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
