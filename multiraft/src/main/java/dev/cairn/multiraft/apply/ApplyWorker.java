package dev.cairn.multiraft.apply;

import dev.cairn.base.env.Loop;
import dev.cairn.engine.Engine;
import dev.cairn.multiraft.measure.StepTimes;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.jspecify.annotations.Nullable;

/// Runs apply tasks on one thread, in submission order. A group always uses the same worker.
public final class ApplyWorker {
  private static final int CHUNK = 256;
  private static final int TASKS_PER_ROUND = 1024;

  private final Loop loop;
  private final Engine engine;
  private final StepTimes times;
  private final MpscUnboundedArrayQueue<ApplyTask> tasks = new MpscUnboundedArrayQueue<>(CHUNK);
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private @Nullable ApplyContext context;

  /// Creates a worker that applies to `engine` on `loop`.
  public ApplyWorker(Loop loop, Engine engine, StepTimes times) {
    this.loop = loop;
    this.engine = engine;
    this.times = times;
  }

  /// Queues the task and wakes the worker. Thread-safe.
  public void submit(ApplyTask task) {
    add(task);
    schedule();
  }

  /// Queues the task, which may not run until [#wake].
  public void add(ApplyTask task) {
    tasks.offer(task);
  }

  /// Schedules the queued tasks. Thread-safe.
  public void wake() {
    if (!tasks.isEmpty()) {
      schedule();
    }
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      loop.execute(this::round);
    }
  }

  private void round() {
    scheduled.set(false);
    var round = context;
    if (round == null) {
      round = new ApplyContext(engine);
      context = round;
    }
    long begun = times.begin();
    for (int i = 0; i < TASKS_PER_ROUND; i++) {
      var task = tasks.poll();
      if (task == null) {
        break;
      }
      task.run(round);
      round.writeIfLarge();
    }
    round.writeNow();
    times.applied(begun);
    if (!tasks.isEmpty()) {
      schedule();
    }
  }

  /// Runs the submitted tasks, then stops.
  public void close() {
    loop.close();
    if (context != null) {
      context.close();
    }
  }
}
