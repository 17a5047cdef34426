package dev.cairn.client.internal;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a task in the background, with a delay between its runs, until it is stopped or the client
/// closes. A failed run is logged. Thread-safe.
public final class RepeatedTask {
  private static final Logger log = LoggerFactory.getLogger(RepeatedTask.class);

  private final TxnContext context;
  private final String name;
  private final Duration delay;
  private final Runnable task;
  private volatile boolean isStopped;

  /// @param name what the task does, for the log
  public RepeatedTask(TxnContext context, String name, Duration delay, Runnable task) {
    this.context = context;
    this.name = name;
    this.delay = delay;
    this.task = task;
  }

  /// Schedules the first run.
  public void startAfter(Duration firstDelay) {
    context.cluster().later(firstDelay, this::run);
  }

  /// Does not wait for a run in progress.
  public void stop() {
    isStopped = true;
  }

  private void run() {
    if (isStopped) {
      return;
    }
    try {
      task.run();
    } catch (RuntimeException e) {
      if (!isStopped) {
        log.warn("{} failed, and is repeated while the client is open", name, e);
      }
    } finally {
      if (!isStopped) {
        startAfter(delay);
      }
    }
  }
}
