package dev.cairn.multiraft.apply;

import dev.cairn.base.env.Loop;
import dev.cairn.engine.Engine;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.jspecify.annotations.Nullable;

/// Runs apply tasks on one thread, each group's in submission order. A group always uses the same
/// worker.
public final class ApplyWorker {
  /// Several times the life of a lock on a busy store; see [LockMergingBatch].
  private static final Duration DEFERRAL = Duration.ofMillis(250);

  private static final int CHUNK = 256;
  private static final int TASKS_PER_ROUND = 1024;

  private final Loop loop;
  private final Engine engine;
  private final RaftstoreMetrics metrics;
  private final MpscUnboundedArrayQueue<ApplyTask> tasks = new MpscUnboundedArrayQueue<>(CHUNK);
  private final DeferredTasks deferred = new DeferredTasks(tasks::offer);
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private @Nullable ApplyContext context;

  /// Creates a worker that applies to `engine` on `loop`.
  public ApplyWorker(Loop loop, Engine engine, RaftstoreMetrics metrics) {
    this.loop = loop;
    this.engine = engine;
    this.metrics = metrics;
  }

  /// Queues the task and wakes the worker. Thread-safe.
  public void submit(long group, ApplyTask task) {
    enqueue(group, task);
    schedule();
  }

  /// Queues the task, which may not run until [#wake].
  public void enqueue(long group, ApplyTask task) {
    deferred.release(group);
    tasks.offer(task);
  }

  /// Queues a task that nothing waits for. It runs within [#DEFERRAL], so that many share one
  /// wake-up, one write batch and one applied index. Thread-safe.
  public void defer(long group, ApplyTask task) {
    if (deferred.add(group, task)) {
      loop.schedule(DEFERRAL, this::releaseDeferred);
    }
  }

  /// Queues the group's deferred tasks, which may not run until [#wake].
  public void expedite(long group) {
    deferred.release(group);
  }

  /// The same for all groups.
  public void expediteAll() {
    deferred.releaseAll();
  }

  private void releaseDeferred() {
    deferred.releaseAsScheduled();
    wake();
  }

  /// Schedules the queued tasks. Thread-safe.
  public void wake() {
    if (!tasks.isEmpty()) {
      schedule();
    }
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      loop.execute(this::runRound);
    }
  }

  private void runRound() {
    scheduled.set(false);
    var roundContext = context;
    if (roundContext == null) {
      roundContext = new ApplyContext(engine);
      context = roundContext;
    }
    long start = metrics.startTimer();
    for (int i = 0; i < TASKS_PER_ROUND; i++) {
      var task = tasks.poll();
      if (task == null) {
        break;
      }
      task.run(roundContext);
      roundContext.writeIfLarge();
    }
    roundContext.writeBatch();
    metrics.onApplied(start);
    if (!tasks.isEmpty()) {
      schedule();
    }
  }

  /// Runs the submitted tasks, then stops.
  public void close() {
    releaseDeferred();
    loop.close();
    if (context != null) {
      context.close();
    }
  }
}
