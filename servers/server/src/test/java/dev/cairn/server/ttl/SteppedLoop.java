package dev.cairn.server.ttl;

import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.ArrayDeque;

/// A loop that the test drives. It holds at most one scheduled task.
final class SteppedLoop implements Loop {
  private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
  private final ArrayDeque<Runnable> later = new ArrayDeque<>();
  private Duration delay = Duration.ZERO;

  /// Runs the scheduled task and all immediate tasks that follow from it. Returns the task's delay.
  Duration runScheduledTask() {
    var waited = delay;
    ready.add(later.remove());
    while (!ready.isEmpty()) {
      ready.remove().run();
    }
    return waited;
  }

  /// The delay of the scheduled task.
  Duration delay() {
    return delay;
  }

  boolean hasScheduledTask() {
    return !later.isEmpty();
  }

  @Override
  public void execute(Runnable task) {
    ready.add(task);
  }

  @Override
  public Timer schedule(Duration wait, Runnable task) {
    if (hasScheduledTask()) {
      throw new IllegalStateException("a task is already scheduled");
    }
    delay = wait;
    later.add(task);
    return () -> later.remove(task);
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public void close() {}
}
