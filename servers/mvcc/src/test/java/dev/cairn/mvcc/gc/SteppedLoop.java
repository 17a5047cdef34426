package dev.cairn.mvcc.gc;

import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.ArrayDeque;

/// A loop that the test advances manually. It holds at most one delayed task.
public final class SteppedLoop implements Loop {
  private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
  private final ArrayDeque<Runnable> later = new ArrayDeque<>();
  private Duration delay = Duration.ZERO;

  /// Runs the delayed task and all tasks that become ready, and returns its delay.
  public Duration runDelayed() {
    var waited = delay;
    ready.add(later.remove());
    runReady();
    return waited;
  }

  /// Runs all tasks except the delayed one.
  public void runReady() {
    while (!ready.isEmpty()) {
      ready.remove().run();
    }
  }

  /// The delay of the scheduled task.
  public Duration delay() {
    return delay;
  }

  /// Whether a delayed task is scheduled.
  public boolean isWaiting() {
    return !later.isEmpty();
  }

  @Override
  public void execute(Runnable task) {
    ready.add(task);
  }

  @Override
  public Timer schedule(Duration wait, Runnable task) {
    if (isWaiting()) {
      throw new IllegalStateException("two tasks wait for time to pass");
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
