package dev.cairn.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/// Completes futures, and so runs the application's callbacks, on one thread for each processor.
/// Thread-safe.
///
/// A fork-join pool replaces a thread that waits for a future. If callbacks block in other ways and
/// none finishes, this one adds threads until the waiting futures are complete.
final class CallbackPool extends ForkJoinPool {
  private static final String THREAD_NAME = "cairn-client-callback";
  private static final int EXTRA_THREADS_PER_CHECK_MAX = 64;

  /// The JDK's timer thread outlives the client.
  private static final Executor NEXT_CHECK =
      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, Runnable::run);

  private final LongAdder finished = new LongAdder();
  private final AtomicBoolean isChecking = new AtomicBoolean();

  CallbackPool() {
    super(Runtime.getRuntime().availableProcessors(), CallbackPool::newWorker, null, true);
  }

  private static ForkJoinWorkerThread newWorker(ForkJoinPool pool) {
    var thread = defaultForkJoinWorkerThreadFactory.newThread(pool);
    thread.setName(THREAD_NAME);
    return thread;
  }

  /// After the shutdown, this runs `completion` on the calling thread.
  void deliver(Runnable completion) {
    try {
      execute(() -> {
        completion.run();
        finished.increment();
      });
    } catch (RejectedExecutionException unused) {
      completion.run();
    }
    startChecks();
  }

  private void startChecks() {
    if (!isChecking.get() && isChecking.compareAndSet(false, true)) {
      scheduleCheck(1);
    }
  }

  private void scheduleCheck(int extraThreads) {
    long before = finished.sum();
    NEXT_CHECK.execute(() -> check(before, extraThreads));
  }

  private void check(long finishedBefore, int extraThreads) {
    if (!hasQueuedSubmissions()) {
      isChecking.set(false);
      if (hasQueuedSubmissions()) {
        startChecks();
      }
    } else if (finished.sum() != finishedBefore) {
      scheduleCheck(1);
    } else {
      for (int i = 0; i < extraThreads; i++) {
        var thread = new Thread(this::runSubmissions, THREAD_NAME);
        thread.setDaemon(true);
        thread.start();
      }
      scheduleCheck(Math.min(EXTRA_THREADS_PER_CHECK_MAX, 2 * extraThreads));
    }
  }

  private void runSubmissions() {
    for (var task = pollSubmission(); task != null; task = pollSubmission()) {
      task.quietlyInvoke();
    }
  }
}
