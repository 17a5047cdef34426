package dev.cairn.client.internal;

import dev.cairn.base.env.VirtualThreads;
import dev.cairn.client.internal.transport.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs the parallel and background parts of transactions: on virtual threads, or before Java 21 on
/// a pool. Thread-safe.

final class TaskThreads implements AutoCloseable {
  private static final String THREAD_NAME = "cairn-client-task";
  private static final int PARALLEL_TASKS_MAX = 16;
  private static final int BACKGROUND_TASKS_MAX = VirtualThreads.AVAILABLE ? 65_536 : 1_024;
  private static final long IDLE_SECONDS = 10;

  /// How long [#close] waits for background tasks.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          task -> VirtualThreads.create(THREAD_NAME, task));
  private final Semaphore backgroundPermits = new Semaphore(BACKGROUND_TASKS_MAX);

  /// Runs the tasks, some of them on the calling thread, and returns when all have finished.
  void runAll(List<Runnable> tasks) {
    var next = new AtomicInteger();
    Runnable worker =
        () -> {
          for (int i = next.getAndIncrement(); i < tasks.size(); i = next.getAndIncrement()) {
            tasks.get(i).run();
          }
        };
    var helpers = new ArrayList<Future<?>>();
    try {
      while (helpers.size() < Math.min(tasks.size(), PARALLEL_TASKS_MAX) - 1) {
        helpers.add(threads.submit(worker));
      }
    } catch (RejectedExecutionException unused) {
      // The client is closing. This thread runs the tasks, which then fail.
    }
    worker.run();
    helpers.forEach(Futures::await);
  }

  /// Runs a task in the background, or drops it if there are too many or the client is closing.
  /// Returns false if there are too many.
  boolean runInBackground(Runnable task) {
    if (!backgroundPermits.tryAcquire()) {
      return false;
    }
    try {
      threads.execute(() -> {
        try {
          task.run();
        } finally {
          backgroundPermits.release();
        }
      });
    } catch (RejectedExecutionException unused) {
      backgroundPermits.release();
    }
    return true;
  }

  /// Waits for background commits and rollbacks, so that later transactions find no leftover locks.
  @Override
  public void close() {
    if (threads.isShutdown()) {
      return;
    }
    try {
      var unused =
          backgroundPermits.tryAcquire(
              BACKGROUND_TASKS_MAX, CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      threads.shutdownNow();
      var unusedResult = threads.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException unused) {
      threads.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
