package dev.cairn.sim.runtime;

/// Unwinds a thread of a dead process. Nothing that the thread does afterwards has any effect.
public final class ProcessKilled extends Error {
  private static final long serialVersionUID = 1;

  ProcessKilled(String process) {
    super(process + " was killed", null, false, false);
  }
}
