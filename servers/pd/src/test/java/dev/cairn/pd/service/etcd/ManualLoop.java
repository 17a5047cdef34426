package dev.cairn.pd.service.etcd;

import dev.cairn.base.env.Loop;
import dev.cairn.pd.metadata.kv.TestClock;
import java.time.Duration;
import java.util.ArrayDeque;

/// A loop that the test runs manually, with its own clock. Holds at most one scheduled task.
public final class ManualLoop implements Loop {
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final TestClock clock = new TestClock();
  private Runnable later = () -> {};
  private Duration delay = Duration.ZERO;

  public TestClock clock() {
    return clock;
  }

  public void run() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /// Advances the clock in one step, then runs the tasks that are due.
  public void advance(Duration time) {
    run();
    clock.advance(time);
    if (time.compareTo(delay) >= 0) {
      tasks.add(later);
    }
    run();
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public Timer schedule(Duration wait, Runnable task) {
    delay = wait;
    later = task;
    return () -> later = () -> {};
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public void close() {
    run();
  }
}
