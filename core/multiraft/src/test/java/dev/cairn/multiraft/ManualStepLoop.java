package dev.cairn.multiraft;

import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A loop whose tasks and clock the test drives manually.
public final class ManualStepLoop implements Loop {
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<ManualTimer> timers = new ArrayList<>();
  private long nowNanos;
  private @Nullable RuntimeException failure;
  private boolean ended;

  /// The current time.
  public Duration now() {
    return Duration.ofNanos(nowNanos);
  }

  /// Advances the clock without running tasks, to simulate a slow task.
  public void advanceClock(Duration time) {
    nowNanos += time.toNanos();
  }

  /// The number of queued tasks.
  public int queuedTasks() {
    return tasks.size();
  }

  /// The failure that stopped the loop, if any.
  public @Nullable RuntimeException failure() {
    return failure;
  }

  /// Runs the next task; false if there is none.
  public boolean runOne() {
    Runnable task = tasks.poll();
    if (task == null) {
      return false;
    }
    try {
      task.run();
    } catch (RuntimeException e) {
      failure = e;
      ended = true;
      tasks.clear();
      timers.clear();
    }
    return true;
  }

  /// Runs tasks until the queue is empty.
  public void run() {
    while (runOne()) {
      // Keep draining.
    }
  }

  /// Advances the clock and runs each timer that becomes due, at its deadline or later.
  public void advance(Duration time) {
    long until = nowNanos + time.toNanos();
    run();
    for (ManualTimer next = nextDue(until); next != null; next = nextDue(until)) {
      nowNanos = Math.max(nowNanos, next.dueNanos);
      timers.remove(next);
      tasks.add(next.task);
      run();
    }
    nowNanos = Math.max(nowNanos, until);
  }

  private @Nullable ManualTimer nextDue(long until) {
    return timers.stream()
        .filter(timer -> timer.dueNanos <= Math.max(until, nowNanos))
        .min(Comparator.comparingLong(timer -> timer.dueNanos))
        .orElse(null);
  }

  @Override
  public void execute(Runnable task) {
    if (!ended) {
      tasks.add(task);
    }
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    var timer = new ManualTimer(nowNanos + delay.toNanos(), task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public void close() {
    run();
    ended = true;
    timers.clear();
  }

  private static final class ManualTimer {
    private final long dueNanos;
    private final Runnable task;

    ManualTimer(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
    }
  }
}
