package dev.cairn.sim.runtime;

import dev.cairn.base.env.Loop;
import java.util.function.Consumer;

/// A timer that follows its machine's clock, including drift and jumps.
final class SimTimer implements Loop.Timer {
  private final SimProcess process;
  private final Consumer<Runnable> loop;
  private final Runnable task;
  private final long dueNanos;
  private boolean over;

  SimTimer(SimProcess process, long delayNanos, Consumer<Runnable> loop, Runnable task) {
    this.process = process;
    this.loop = loop;
    this.task = task;
    this.dueNanos = process.machine().clock().monotonicNanos() + delayNanos;
  }

  /// Schedules a check for when the clock, at its current rate, reaches the deadline.
  void arm() {
    var clock = process.machine().clock();
    process.after(clock.worldNanosUntil(dueNanos), this::look);
    clock.watch(this);
  }

  private void look() {
    var clock = process.machine().clock();
    if (over) {
      return;
    }
    if (clock.monotonicNanos() < dueNanos) {
      process.after(clock.worldNanosUntil(dueNanos), this::look);
      return;
    }
    over = true;
    clock.forget(this);
    loop.accept(this::run);
  }

  /// Reschedules after the clock's rate changed or the clock jumped.
  void clockChanged() {
    if (!over && process.isAlive()) {
      process.after(process.machine().clock().worldNanosUntil(dueNanos), this::look);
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
    over = true;
    process.machine().clock().forget(this);
  }
}
