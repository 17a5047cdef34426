package dev.cairn.store.flow;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A clock and a loop that advance only when a test says so.
final class ManualTime implements Clock, Loop {
  private record Scheduled(long atNanos, Runnable task) {}

  private final List<Scheduled> timers = new ArrayList<>();
  private long nanos;

  /// Runs the timers that become due, in steps of one millisecond.
  void advanceMillis(int millis) {
    for (int i = 0; i < millis; i++) {
      nanos += Duration.ofMillis(1).toNanos();
      var due = timers.stream().filter(timer -> timer.atNanos <= nanos).toList();
      timers.removeAll(due);
      due.forEach(timer -> timer.task.run());
    }
  }

  @Override
  public long monotonicNanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return Duration.ofNanos(nanos).toMillis();
  }

  @Override
  public void execute(Runnable task) {
    var _ = schedule(Duration.ZERO, task);
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    var timer = new Scheduled(nanos + delay.toNanos(), task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public void close() {
    timers.clear();
  }
}
