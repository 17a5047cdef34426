package dev.cairn.sim.trace;

import java.util.Locale;

/// One event in the trace.
///
/// @param nanos the virtual time
/// @param node the name of the machine
/// @param region the Region id, or 0
/// @param number a term, index or operation number, depending on the kind; 0 if none
public record TraceEvent(
    long nanos, String node, Kind kind, long region, long number, String text) {
  /// The names are part of the trace and of its hash.
  public enum Kind {
    /// A process starts.
    START,
    /// A process has ended.
    END,
    /// A store or PD leader starts serving; the number is the store id or PD's term.
    SERVES,
    /// A peer's first message as leader of a term; the number is the term.
    LEADER,
    /// A message arrives; the number is its term.
    ARRIVES,
    /// A message is lost; the number is its term.
    LOST,
    /// A snapshot is transferred; the number is its index.
    SNAPSHOT,
    /// PD issues a command or creates an operator.
    ORDER,
    /// A fault begins.
    FAULT,
    /// A fault ends.
    HEAL,
    /// A client invokes an operation; the number is the operation's.
    ASKS,
    /// An operation completes; the number is the operation's.
    ANSWER,
    /// An invariant is violated.
    VIOLATION
  }

  /// Formats the event as one line, without a line terminator.
  public String line() {
    var line = new StringBuilder();
    line.append(String.format(Locale.ROOT, "%13.6f  %-8s %-9s", nanos / 1e9, node, kind));
    if (region != 0) {
      line.append(" region ").append(region);
    }
    if (number != 0) {
      line.append(" #").append(number);
    }
    if (!text.isEmpty()) {
      line.append(' ').append(text);
    }
    return line.toString();
  }
}
