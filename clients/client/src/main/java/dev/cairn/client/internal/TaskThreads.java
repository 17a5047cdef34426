package dev.cairn.client.internal;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.base.env.VirtualThreads;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.client.routing.Parallelism;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Runs the parallel and background work of transactions, locks and sagas. Thread-safe.
///
/// Virtual threads are not preempted, so application code that computes on them can keep all others
/// from running. They therefore get only work that may wait. Each kind of work has its own limit,
/// so that it cannot take the threads of another.
///
/// | work | threads |
/// |---|---|
/// | the parallel requests of a call | of the caller's kind |
/// | cleanup after a commit or rollback | virtual, except [on request][#withPromptCleanup] |
/// | renewals and heartbeats | platform |
/// | callbacks of the application | platform, without a limit |
///
/// Before Java 21, all are platform threads.
public final class TaskThreads implements AutoCloseable {
  private static final String THREAD_NAME = "cairn-client-task";

  /// A call gets more helpers than this only while half of them are free.
  private static final int ORDINARY_HELPERS = 15;

  private static final int PLATFORM_TASKS_MAX = 1_024;
  private static final int VIRTUAL_TASKS_MAX =
      VirtualThreads.AVAILABLE ? 65_536 : PLATFORM_TASKS_MAX;
  private static final long IDLE_SECONDS = 10;

  /// How long [#close] waits for background tasks.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private static final ThreadLocal<Boolean> WANTS_PROMPT_CLEANUP =
      ThreadLocal.withInitial(() -> false);

  private final ExecutorService virtual = pool(task -> VirtualThreads.create(THREAD_NAME, task));
  private final ExecutorService platform = pool(TaskThreads::platformThread);
  private final TaskGroup virtualHelpers = new TaskGroup(virtual, Integer.MAX_VALUE);
  private final TaskGroup platformHelpers = new TaskGroup(platform, PLATFORM_TASKS_MAX);
  private final TaskGroup cleanup = new TaskGroup(virtual, VIRTUAL_TASKS_MAX);
  private final TaskGroup promptCleanup = new TaskGroup(platform, PLATFORM_TASKS_MAX);
  private final TaskGroup renewals = new TaskGroup(platform, PLATFORM_TASKS_MAX);
  private final TaskGroup callbacks = new TaskGroup(platform, Integer.MAX_VALUE);

  /// The work that [#close] waits for holds a permit.
  private final Semaphore longWork = new Semaphore(Integer.MAX_VALUE);

  private volatile boolean isClosing;

  TaskThreads() {}

  private static ExecutorService pool(ThreadFactory factory) {
    return new ThreadPoolExecutor(
        0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
  }

  private static Thread platformThread(Runnable task) {
    var thread = new Thread(task, THREAD_NAME);
    thread.setDaemon(true);
    return thread;
  }

  /// Runs `transaction` on this thread, and its cleanup on platform threads. For a transaction that
  /// writes a lease, because the renewals would wait for its leftover locks.
  public static <T> T withPromptCleanup(Supplier<T> transaction) {
    boolean before = WANTS_PROMPT_CLEANUP.get();
    WANTS_PROMPT_CLEANUP.set(true);
    try {
      return transaction.get();
    } finally {
      WANTS_PROMPT_CLEANUP.set(before);
    }
  }

  /// Runs the tasks, some of them on the calling thread, and returns when all have finished.
  void runAll(List<Runnable> tasks) {
    var next = new AtomicInteger();
    Runnable worker =
        () -> {
          for (int i = next.getAndIncrement(); i < tasks.size(); i = next.getAndIncrement()) {
            tasks.get(i).run();
          }
        };
    var group = VirtualThreads.isVirtual(Thread.currentThread()) ? virtualHelpers : platformHelpers;
    var helpers = new ArrayList<Future<?>>();
    while (helpers.size() < Math.min(tasks.size(), Parallelism.REQUESTS_MAX) - 1) {
      var helper = new FutureTask<>(worker, true);
      if ((helpers.size() >= ORDINARY_HELPERS && group.isHalfUsed()) || !group.tryStart(helper)) {
        break;
      }
      helpers.add(helper);
    }
    worker.run();
    helpers.forEach(Futures::await);
  }

  /// Runs a task in the background, or drops it if there are too many or the client is closing.
  void runCleanup(Runnable task) {
    if (!WANTS_PROMPT_CLEANUP.get() || !promptCleanup.tryStart(task)) {
      var unused = cleanup.tryStart(task);
    }
  }

  /// Returns false if there are too many or the client is closing.
  boolean tryRunRenewal(Runnable task) {
    return renewals.tryStart(() ->
        withPromptCleanup(() -> {
          task.run();
          return true;
        }));
  }

  /// Also works after [#close].
  void runCallback(Runnable task) {
    if (!callbacks.tryStart(task)) {
      platformThread(task).start();
    }
  }

  /// Runs work on this thread. [#close] waits for it without a limit.
  <T> T delayingClose(Supplier<T> work) {
    longWork.acquireUninterruptibly();
    try {
      return work.get();
    } finally {
      longWork.release();
    }
  }

  boolean isClosing() {
    return isClosing;
  }

  private void awaitLongWork() {
    longWork.acquireUninterruptibly(Integer.MAX_VALUE);
    longWork.release(Integer.MAX_VALUE);
  }

  /// Waits for background commits and rollbacks, so that later transactions find no leftover locks.
  @Override
  public void close() {
    if (platform.isShutdown()) {
      return;
    }
    isClosing = true;
    // A large commit ends first, since it starts its cleanup.
    awaitLongWork();
    long deadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
    for (var group : List.of(callbacks, renewals, promptCleanup, cleanup)) {
      group.drain(deadlineNanos);
    }
    awaitLongWork();
    virtual.shutdownNow();
    platform.shutdownNow();
    var unused =
        Uninterruptibles.awaitTerminationUninterruptibly(virtual, 1, TimeUnit.SECONDS)
            && Uninterruptibles.awaitTerminationUninterruptibly(platform, 1, TimeUnit.SECONDS);
  }

  /// Tasks that share a limit.
  private static final class TaskGroup {
    private final ExecutorService threads;
    private final int tasksMax;
    private final Semaphore permits;

    TaskGroup(ExecutorService threads, int tasksMax) {
      this.threads = threads;
      this.tasksMax = tasksMax;
      this.permits = new Semaphore(tasksMax);
    }

    boolean isHalfUsed() {
      return permits.availablePermits() < tasksMax / 2;
    }

    boolean tryStart(Runnable task) {
      if (!permits.tryAcquire()) {
        return false;
      }
      try {
        threads.execute(() -> {
          try {
            task.run();
          } finally {
            permits.release();
          }
        });
        return true;
      } catch (RejectedExecutionException unused) {
        permits.release();
        return false;
      }
    }

    /// Waits for the running tasks. If they finish in time, no other can start.
    void drain(long deadlineNanos) {
      var unused =
          Uninterruptibles.tryAcquireUninterruptibly(
              permits, tasksMax, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }
}
