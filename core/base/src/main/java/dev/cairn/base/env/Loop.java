package dev.cairn.base.env;

import java.time.Duration;

/// An event loop: one thread that runs tasks in submission order and owns the state they use.
///
/// A task that throws stops the loop, because that state may be inconsistent. The exception goes to
/// the loop's fatal handler and no further task runs.
public interface Loop extends AutoCloseable {
  /// Queues `task` behind all earlier tasks. Thread-safe and never blocks. After [#close] or a
  /// failure the task is dropped.
  void execute(Runnable task);

  /// Runs `task` on the loop once `delay` has passed, never earlier.
  Timer schedule(Duration delay, Runnable task);

  /// Whether the caller is this loop's thread.
  boolean inLoop();

  /// Runs the queued tasks, drops timers, then stops and joins the thread. Does not wait if called
  /// from the loop itself.
  @Override
  void close();

  /// A handle to a scheduled task.
  interface Timer {
    /// Cancels the task, unless it has started.
    void cancel();
  }
}
