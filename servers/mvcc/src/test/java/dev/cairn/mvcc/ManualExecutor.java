package dev.cairn.mvcc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/// A loop, pool and clock that the test advances manually.
public final class ManualExecutor implements Clock, Loop, Loops.Pool {
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<ScheduledTask> alarms = new ArrayList<>();
  private long nanos;

  private record ScheduledTask(long at, Runnable task) {}

  /// Runs all ready tasks.
  void runReady() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  /// Advances the clock.
  void advance(Duration time) {
    long until = nanos + time.toNanos();
    while (true) {
      runReady();
      var due =
          alarms.stream()
              .filter(one -> one.at <= until)
              .min(Comparator.comparingLong(ScheduledTask::at));
      if (due.isEmpty()) {
        nanos = until;
        return;
      }
      nanos = Math.max(nanos, due.get().at);
      alarms.remove(due.get());
      due.get().task.run();
    }
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public boolean tryExecute(Runnable task) {
    return tasks.add(task);
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    var alarm = new ScheduledTask(nanos + delay.toNanos(), task);
    alarms.add(alarm);
    return () -> alarms.remove(alarm);
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public long monotonicNanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return nanos / 1_000_000;
  }

  @Override
  public void close() {}
}
