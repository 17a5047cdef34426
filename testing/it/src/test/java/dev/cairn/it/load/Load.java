package dev.cairn.it.load;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.it.cluster.LoadThrottle;
import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;

/// Runs the steps of a workload on threads until it is stopped, and counts their outcomes. A
/// workload extends it with its steps and its final check, and a test can also add its own steps.
///
/// Whatever a step throws ends its thread and fails [#check], so a step itself must catch the
/// errors that it tolerates, as with [#attempt]. Steps may call any method but [#add] and [#stop].
public class Load implements AutoCloseable {
  /// The event of a call that has failed with a tolerated error.
  public static final String FAILED_CALLS = "failed calls";

  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final Progress progress;
  private final Duration stopTimeout;
  private volatile boolean isStopping;
  private volatile String lastError = "none";

  /// A load without steps.
  public Load() {
    this(new Progress(), RealCluster.DEADLINE);
  }

  /// A step that lasts longer than `stopTimeout` after [#stop] is a failure.
  protected Load(Progress progress, Duration stopTimeout) {
    this.progress = progress;
    this.stopTimeout = stopTimeout;
  }

  /// Runs the task once for each item, on several threads, and fails if it throws.
  public static <T> void forEach(List<T> items, int threads, Consumer<T> task) {
    var pending = new ConcurrentLinkedQueue<>(items);
    var load = new Load();
    for (int i = 0; i < threads; i++) {
      load.addConsumer("task-" + i, pending, task);
    }
    load.start();
    load.awaitEnd(Duration.ofHours(1));
    load.check();
  }

  /// For pauses that are part of a workload or of a fault, never to wait for a condition.
  public static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /// Adds a thread that repeats the step without a pause.
  public final void add(String name, Runnable step) {
    addThread(
        name,
        () -> {
          while (!isStopping) {
            step.run();
          }
        });
  }

  /// Adds a thread that pauses after each step.
  public final void add(String name, Duration pause, Runnable step) {
    add(
        name,
        () -> {
          step.run();
          sleep(pause);
        });
  }

  /// Adds a thread that [LoadThrottle] paces.
  public final void addThrottled(String name, Runnable step) {
    add(
        name,
        () -> {
          LoadThrottle.pauseBetweenCalls();
          step.run();
        });
  }

  /// Adds a thread that takes an item for each step, and ends when none is left.
  protected final <T> void addConsumer(String name, Queue<T> items, Consumer<T> step) {
    addThread(
        name,
        () -> {
          for (var item = items.poll(); item != null && !isStopping; item = items.poll()) {
            step.accept(item);
          }
        });
  }

  private void addThread(String name, Runnable steps) {
    threads.add(
        Thread.ofPlatform()
            .name(name)
            .daemon()
            .uncaughtExceptionHandler(
                (_, thrown) -> failures.add(new AssertionError(name + " failed", thrown)))
            .unstarted(steps));
  }

  /// Starts the threads.
  public final void start() {
    threads.forEach(Thread::start);
  }

  /// Makes a call that may fail, though not in an assertion. Counts `event` if it succeeds.
  public final boolean attempt(String event, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException error) {
      tolerate(error);
      return false;
    }
    progress.count(event);
    return true;
  }

  /// Counts a failed call.
  protected final void tolerate(RuntimeException error) {
    progress.count(FAILED_CALLS);
    // Only the innermost causes are informative.
    lastError = Throwables.getCausalChain(error).toString();
  }

  /// The counts of the events.
  public final Progress progress() {
    return progress;
  }

  /// Waits for a condition, but fails as soon as a step has.
  public final ConditionFactory awaiting(String what) {
    return RealCluster.awaiting(what).failFast(this::check);
  }

  /// Waits until the event has occurred this many more times.
  public final void awaitMore(String event, long more) {
    long enough = progress.of(event) + more;
    awaiting(more + " more " + event + " after " + this).until(() -> progress.of(event) >= enough);
  }

  /// Fails if a step has failed.
  public final void check() {
    if (!failures.isEmpty()) {
      var failure = new AssertionError("the load has failed: " + this, failures.peek());
      failures.stream().skip(1).forEach(failure::addSuppressed);
      throw failure;
    }
  }

  /// For a step that repeats a call.
  protected final boolean isStopping() {
    return isStopping;
  }

  /// Stops after the steps in progress. It does not [#check].
  public void stop() {
    isStopping = true;
    awaitEnd(stopTimeout);
  }

  /// Waits until all threads have ended.
  protected final void awaitEnd(Duration timeout) {
    long startNanos = System.nanoTime();
    for (var thread : threads) {
      Uninterruptibles.joinUninterruptibly(
          thread, timeout.minusNanos(System.nanoTime() - startNanos));
      if (thread.isAlive()) {
        throw new AssertionError(
            "%s is stuck in %s; %s"
                .formatted(thread.getName(), List.of(thread.getStackTrace()), this));
      }
    }
  }

  @Override
  public void close() {
    stop();
  }

  @Override
  public String toString() {
    return progress.counts() + ", the last error: " + lastError;
  }
}
