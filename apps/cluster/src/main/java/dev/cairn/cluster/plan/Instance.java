package dev.cairn.cluster.plan;

/// A server that is, or may be, installed.
///
/// @param isOutdated whether it was started with another release or configuration than the wanted
///   one
/// @param hasStaleFiles whether its roles, certificates or PD addresses differ; those need no
///   restart
/// @param isEvicting whether the planner has asked PD to keep leaders off it
/// @param detail why it is failing or unreachable, or how far a running one has encrypted its files
public record Instance(
    Server server,
    State state,
    boolean isOutdated,
    boolean hasStaleFiles,
    boolean isEvicting,
    String detail) {
  /// The state of its process.
  public enum State {
    RUNNING,
    STOPPING,
    STOPPED,
    /// It should run, but has exited or cannot start.
    FAILING,
    /// It has had data, and its data directory is empty. It does not start.
    LOST,
    /// It has been stopped until the maintenance of its host ends.
    MAINTENANCE,
    /// Nothing is known, not even whether it is installed.
    UNREACHABLE
  }

  public static Instance unreachable(Server server, String reason) {
    return new Instance(server, State.UNREACHABLE, false, false, false, reason);
  }

  Instance withState(State other) {
    return new Instance(server, other, isOutdated, hasStaleFiles, isEvicting, detail);
  }

  Instance upToDate() {
    return new Instance(server, state, false, hasStaleFiles, isEvicting, detail);
  }

  Instance outdated() {
    return new Instance(server, state, true, hasStaleFiles, isEvicting, detail);
  }
}
