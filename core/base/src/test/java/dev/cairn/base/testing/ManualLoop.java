package dev.cairn.base.testing;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;

/// A loop, or a pool, whose tasks run on the test's thread when the test says so. A task that
/// throws stops it, as it does a real loop, and the exception reaches the test. Not thread-safe.
public final class ManualLoop implements Loop, Loops.Pool {
  private record Scheduled(long dueNanos, long sequence, Duration delay, Runnable task) {}

  private final ManualClock clock;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final NavigableSet<Scheduled> timers =
      new TreeSet<>(
          Comparator.comparingLong(Scheduled::dueNanos).thenComparingLong(Scheduled::sequence));
  private long sequence;
  private boolean stopped;

  public ManualLoop() {
    this(new ManualClock());
  }

  public ManualLoop(ManualClock clock) {
    this.clock = clock;
  }

  /// The clock of the timers. Advancing it directly runs nothing, as in a paused process.
  public ManualClock clock() {
    return clock;
  }

  /// Runs tasks, but no timers, until the queue is empty.
  public void runReady() {
    try {
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    } catch (RuntimeException failure) {
      stop();
      throw failure;
    }
  }

  /// Runs the queued tasks, then advances the clock and runs each timer as it becomes due.
  public void advance(Duration time) {
    long end = clock.monotonicNanos() + time.toNanos();
    runReady();
    // A task may itself advance the clock past the end.
    while (hasTimer() && timers.first().dueNanos() <= Math.max(end, clock.monotonicNanos())) {
      runFirstTimer();
    }
    advanceClockTo(end);
  }

  /// Advances the clock to the only timer, runs it and all tasks, and returns its delay.
  public Duration runTimer() {
    var delay = timerDelay();
    runFirstTimer();
    return delay;
  }

  /// The delay with which the only timer was scheduled.
  public Duration timerDelay() {
    if (timers.size() != 1) {
      throw new IllegalStateException("expected one timer, but found " + timerDelays());
    }
    return timers.first().delay();
  }

  /// The delays with which the pending timers were scheduled, earliest deadline first.
  public List<Duration> timerDelays() {
    return timers.stream().map(Scheduled::delay).toList();
  }

  public boolean hasTimer() {
    return !timers.isEmpty();
  }

  public int queuedTasks() {
    return tasks.size();
  }

  private void runFirstTimer() {
    var timer = timers.first();
    timers.remove(timer);
    advanceClockTo(timer.dueNanos());
    execute(timer.task());
    runReady();
  }

  private void advanceClockTo(long nanos) {
    clock.advance(Duration.ofNanos(Math.max(0, nanos - clock.monotonicNanos())));
  }

  private void stop() {
    stopped = true;
    tasks.clear();
    timers.clear();
  }

  @Override
  public void execute(Runnable task) {
    tryExecute(task);
  }

  @Override
  public boolean tryExecute(Runnable task) {
    return !stopped && tasks.add(task);
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    var timer = new Scheduled(clock.monotonicNanos() + delay.toNanos(), sequence++, delay, task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public void close() {
    runReady();
    stop();
  }
}
