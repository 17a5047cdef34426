package dev.cairn.client.internal;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a task in the background, with a delay between its runs, until it is stopped or the client
/// closes. A failed run is logged. Thread-safe.
public final class RepeatedTask {
  private static final Logger log = LoggerFactory.getLogger(RepeatedTask.class);

  private final TxnContext context;
  private final BiConsumer<Duration, Runnable> scheduler;
  private final String name;
  private final Duration delay;
  private final Runnable task;
  private volatile boolean isStopped;

  /// A task that may call the application.
  ///
  /// @param name what the task does, for the log
  public RepeatedTask(TxnContext context, String name, Duration delay, Runnable task) {
    this(context, context.cluster()::scheduleCallback, name, delay, task);
  }

  private RepeatedTask(
      TxnContext context,
      BiConsumer<Duration, Runnable> scheduler,
      String name,
      Duration delay,
      Runnable task) {
    this.context = context;
    this.scheduler = scheduler;
    this.name = name;
    this.delay = delay;
    this.task = task;
  }

  /// A task that renews a lease. It must not call the application.
  public static RepeatedTask renewal(
      TxnContext context, String name, Duration delay, Runnable task) {
    return new RepeatedTask(context, context.cluster()::schedule, name, delay, task);
  }

  /// Schedules the first run.
  public void startAfter(Duration firstDelay) {
    scheduler.accept(firstDelay, this::run);
  }

  /// Does not wait for a run in progress.
  public void stop() {
    isStopped = true;
  }

  private boolean hasEnded() {
    return isStopped || context.calls().isClosed();
  }

  private void run() {
    if (hasEnded()) {
      return;
    }
    try {
      task.run();
    } catch (RuntimeException e) {
      if (!hasEnded()) {
        log.warn("{} failed, and is repeated while the client is open", name, e);
      }
    } finally {
      if (!hasEnded()) {
        startAfter(delay);
      }
    }
  }
}
