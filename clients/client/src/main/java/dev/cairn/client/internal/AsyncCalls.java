package dev.cairn.client.internal;

import dev.cairn.base.env.VirtualThreads;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.client.routing.CallDeadline;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The threads and the limit of a client's asynchronous calls. Thread-safe.
///
/// Futures complete on a [CallbackPool] and never on an event loop, so a callback may wait for
/// another call.
public final class AsyncCalls implements CallRunner, AutoCloseable {
  /// Further calls fail at once.
  private static final int UNFINISHED_CALLS_MAX = 131_072;

  private static final int NEW_THREADS_MAX = 256;
  private static final int OPEN_THREADS_MAX =
      VirtualThreads.AVAILABLE ? UNFINISHED_CALLS_MAX : 1_024;
  private static final long IDLE_SECONDS = 10;

  private static final ThreadLocal<Boolean> IS_IN_CALL = ThreadLocal.withInitial(() -> false);

  private final Semaphore permits = new Semaphore(UNFINISHED_CALLS_MAX);
  private final CallbackPool callbacks = new CallbackPool();
  private final ThreadPoolExecutor blocking =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          AsyncCalls::blockingThread);
  private final CallQueue newCalls;
  private final CallQueue reads;
  private final CallQueue openCalls;
  private final CallQueue commits;
  private final Set<Runnable> closeCallbacks = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean closed = new AtomicBoolean();

  /// A blocking call fails if its wait for a thread leaves too little of `timeout`.
  public AsyncCalls(Duration timeout, ClientTimers timers) {
    this.newCalls = new CallQueue(blocking, timers, NEW_THREADS_MAX, timeout, false);
    this.reads = new CallQueue(blocking, timers, NEW_THREADS_MAX, timeout, false);
    this.openCalls = new CallQueue(blocking, timers, OPEN_THREADS_MAX, timeout, false);
    this.commits = new CallQueue(blocking, timers, OPEN_THREADS_MAX, timeout, true);
  }

  private static Thread blockingThread(Runnable task) {
    return VirtualThreads.create(
        "cairn-client-async",
        () -> {
          IS_IN_CALL.set(true);
          task.run();
        });
  }

  @Override
  public boolean isClosed() {
    return closed.get();
  }

  @Override
  public Runnable onClose(Runnable callback) {
    closeCallbacks.add(callback);
    if (closed.get()) {
      runCloseCallbacks();
    }
    return () -> closeCallbacks.remove(callback);
  }

  private void runCloseCallbacks() {
    for (var callback : List.copyOf(closeCallbacks)) {
      if (closeCallbacks.remove(callback)) {
        callbacks.deliver(callback);
      }
    }
  }

  /// Starts a non-blocking call. `start` must not throw.
  public <T extends @Nullable Object> CompletableFuture<T> start(
      Supplier<CompletableFuture<T>> start) {
    checkOpen();
    if (!permits.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new UnavailableException(
              UNFINISHED_CALLS_MAX
                  + " asynchronous calls are unfinished; wait for some before starting more",
              null));
    }
    var result = new CompletableFuture<T>();
    var unused =
        start
            .get()
            .whenComplete((value, failure) -> {
              permits.release();
              callbacks.deliver(
                  failure == null
                      ? () -> result.complete(value)
                      : () -> result.completeExceptionally(Futures.unwrap(failure)));
            });
    return result;
  }

  @Override
  public <T> CompletableFuture<T> submit(
      Lane lane, @Nullable CallDeadline deadline, Supplier<T> call) {
    var queue =
        switch (lane) {
          // The calls that occupy the threads may be waiting for this one.
          case NEW -> IS_IN_CALL.get() ? openCalls : newCalls;
          case READ -> reads;
          case OPEN -> openCalls;
          case COMMIT -> commits;
        };
    Supplier<T> unlessClosed =
        () -> {
          if (closed.get()) {
            throw ClientTimers.closedError();
          }
          return call.get();
        };
    return start(() -> queue.add(deadline, unlessClosed));
  }

  /// Refuses further calls. Returns false if that was already so.
  public boolean beginClose() {
    return closed.compareAndSet(false, true);
  }

  /// Stops the threads and ends all futures. Close the connection first, which ends the calls that
  /// do not run the application's code.
  @Override
  public void close() {
    runCloseCallbacks();
    blocking.shutdown();
    try {
      var unused = blocking.awaitTermination(1, TimeUnit.SECONDS);
      abandonRunning();
      callbacks.shutdown();
      if (!callbacks.equals(ForkJoinTask.getPool())) {
        var unusedResult = callbacks.awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException unused) {
      abandonRunning();
      callbacks.shutdown();
      Thread.currentThread().interrupt();
    }
  }

  private void abandonRunning() {
    List.of(newCalls, reads, openCalls, commits).forEach(CallQueue::abandonRunning);
  }
}
