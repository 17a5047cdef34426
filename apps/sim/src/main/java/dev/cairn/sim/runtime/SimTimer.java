package dev.cairn.sim.runtime;

import dev.cairn.base.env.Loop;
import java.util.function.Consumer;

/// A timer that follows its machine's clock, including drift and jumps.
final class SimTimer implements Loop.Timer {
  private final SimProcess process;
  private final Consumer<Runnable> loop;
  private final Runnable task;
  private final long dueNanos;
  private boolean done;

  SimTimer(SimProcess process, long delayNanos, Consumer<Runnable> loop, Runnable task) {
    this.process = process;
    this.loop = loop;
    this.task = task;
    this.dueNanos = process.machine().clock().monotonicNanos() + delayNanos;
  }

  /// Schedules a check for when the clock, at its current rate, reaches the deadline.
  void arm() {
    var clock = process.machine().clock();
    process.after(clock.virtualNanosUntil(dueNanos), this::fireIfDue);
    clock.addTimer(this);
  }

  private void fireIfDue() {
    var clock = process.machine().clock();
    if (done) {
      return;
    }
    if (clock.monotonicNanos() < dueNanos) {
      process.after(clock.virtualNanosUntil(dueNanos), this::fireIfDue);
      return;
    }
    done = true;
    clock.removeTimer(this);
    loop.accept(this::run);
  }

  /// Reschedules after the clock's rate changed or the clock jumped.
  void clockChanged() {
    if (!done && process.isAlive()) {
      process.after(process.machine().clock().virtualNanosUntil(dueNanos), this::fireIfDue);
    }
  }

  private boolean cancelled;

  private void run() {
    if (!cancelled) {
      task.run();
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
    done = true;
    process.machine().clock().removeTimer(this);
  }
}
