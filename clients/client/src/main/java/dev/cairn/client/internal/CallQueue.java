package dev.cairn.client.internal;

import dev.cairn.base.admission.AdmissionQueue;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.routing.CallDeadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs blocking calls in order on a limited number of threads. Timers end their futures, so that
/// none depends on a free thread or on the application's code. Thread-safe.
final class CallQueue {
  /// Lets a call that times out report its own cause.
  private static final Duration GRACE = Duration.ofMillis(250);

  /// A call starts only while one in this many parts of its timeout is left.
  private static final int RESERVE_DIVISOR = 10;

  private final Executor executor;
  private final ClientTimers timers;
  private final int threadsMax;
  private final Semaphore threads;
  private final Duration waitMax;
  private final boolean runsCommits;
  private final AtomicLong lastId = new AtomicLong();

  /// The thread that dequeues a call owns it, and must run it or fail it.
  private final ConcurrentNavigableMap<Long, Call<?>> waiting = new ConcurrentSkipListMap<>();

  private final ConcurrentNavigableMap<Long, Call<?>> running = new ConcurrentSkipListMap<>();

  CallQueue(
      Executor executor,
      ClientTimers timers,
      int threadsMax,
      Duration timeout,
      boolean runsCommits) {
    this.executor = executor;
    this.timers = timers;
    this.threadsMax = threadsMax;
    this.threads = new Semaphore(threadsMax);
    this.waitMax =
        Duration.ofNanos(
            Math.min(
                AdmissionQueue.waitNanosMax(timeout, 0),
                timeout.minus(timeout.dividedBy(RESERVE_DIVISOR)).toNanos()));
    this.runsCommits = runsCommits;
  }

  /// @param deadline null for a call that has only its own timeouts once it runs
  <T> CompletableFuture<T> add(@Nullable CallDeadline deadline, Supplier<T> work) {
    var call = new Call<>(lastId.incrementAndGet(), deadline, work);
    waiting.put(call.id, call);
    call.setTimer(waitMax);
    startWorker();
    return call.result;
  }

  private void startWorker() {
    if (!waiting.isEmpty() && threads.tryAcquire()) {
      try {
        executor.execute(this::work);
      } catch (RejectedExecutionException closed) {
        // The timers have failed the waiting calls.
        threads.release();
      }
    }
  }

  private void work() {
    try {
      for (var next = waiting.pollFirstEntry(); next != null; next = waiting.pollFirstEntry()) {
        next.getValue().run();
        var unused = Thread.interrupted();
      }
    } finally {
      threads.release();
    }
    startWorker();
  }

  /// Fails the calls that still run after the client has closed its connections.
  void abandonRunning() {
    running.values().forEach(call -> call.abandon(ClientTimers.closedError()));
  }

  private final class Call<T> {
    final long id;
    final CompletableFuture<T> result = new CompletableFuture<>();
    private final @Nullable CallDeadline deadline;
    private final Supplier<T> work;

    /// Confined to the thread of the timers.
    private boolean hasWaitedForEnd;

    Call(long id, @Nullable CallDeadline deadline, Supplier<T> work) {
      this.id = id;
      this.deadline = deadline;
      this.work = work;
    }

    void run() {
      running.put(id, this);
      var unused = result.completeAsync(work, Runnable::run);
      running.remove(id);
    }

    void setTimer(Duration delay) {
      var timer = timers.after(delay);
      var unusedResult = result.whenComplete((value, failure) -> timer.cancel(false));
      var unusedTimer = timer.whenComplete((fired, failure) -> onTimer());
    }

    private void onTimer() {
      if (result.isDone()) {
        return;
      }
      if (waiting.remove(id) != null) {
        result.completeExceptionally(
            timers.isClosed()
                ? ClientTimers.closedError()
                : new UnavailableException(
                    "the call timed out behind " + threadsMax + " running asynchronous calls",
                    null));
      } else if (deadline != null && !timers.isClosed()) {
        checkDeadline(deadline);
      }
    }

    private void checkDeadline(CallDeadline end) {
      if (!end.expired() || !hasWaitedForEnd) {
        hasWaitedForEnd = true;
        setTimer(end.remaining().plus(GRACE));
      } else {
        abandon(
            new UnavailableException(
                "the asynchronous call did not end within the client's timeout", null));
      }
    }

    void abandon(CairnException reason) {
      boolean mayHaveCommitted = deadline == null ? runsCommits : deadline.expire();
      result.completeExceptionally(
          mayHaveCommitted
              ? new UndeterminedException(
                  "the transaction may or may not have committed: " + reason.getMessage(), reason)
              : reason);
    }
  }
}
