package dev.cairn.raft.invariant;

/// Assertions that are always enabled. A violation means a bug in this module or the application,
/// or disk corruption: the node must not be used again, and the process should stop.
///
/// Stateless.
public final class Invariant {
  private Invariant() {}

  /// Thrown when a check fails.
  public static final class Violation extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private Violation(String message) {
      super(message);
    }
  }

  /// Throws if `holds` is false.
  public static void check(boolean holds, String message) {
    if (!holds) {
      throw new Violation(message);
    }
  }

  /// Throws if `holds` is false, appending the two numbers to the message.
  public static void check(boolean holds, String message, long left, long right) {
    if (!holds) {
      throw new Violation(message + " (" + left + ", " + right + ")");
    }
  }
}
