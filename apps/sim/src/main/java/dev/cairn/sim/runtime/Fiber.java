package dev.cairn.sim.runtime;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A thread of a simulated process: a virtual thread that [World] runs one continuation at a time.
/// Locks work normally; a blocked fiber is rescheduled when it gets the lock. Fibers of one
/// simulation must not contend for a monitor, and this is detected. For a monitor shared across
/// simulations, such as a class loader's, the simulation thread blocks.
///
/// Used by the simulation thread and the fiber itself.
public final class Fiber {
  private static final long MONITOR_POLL_NANOS = 10_000_000L;
  private static final int MONITOR_POLLS_MAX = 200;

  private final World world;
  private final SimProcess process;
  private final Thread thread;
  private @Nullable Runnable continuation;
  private volatile @Nullable Runnable unblocked;
  private boolean parked;
  private boolean sleepElapsed;
  private boolean stepping;
  private boolean ended;

  private Fiber(SimProcess process, String name, Runnable body) {
    this.world = process.machine().world();
    this.process = process;
    this.thread = ScheduledThreads.create(name, this::schedule, () -> run(body));
  }

  static Fiber start(SimProcess process, String name, Runnable body) {
    var fiber = new Fiber(process, name, body);
    fiber.thread.start();
    return fiber;
  }

  private void run(Runnable body) {
    try {
      process.checkAlive();
      body.run();
    } catch (ProcessKilled killed) {
      // The process was killed; the thread just ends.
    } catch (Throwable thrown) {
      process.onUncaughtException(thrown);
    } finally {
      ended = true;
    }
  }

  /// The virtual thread's scheduler: the JDK calls it with the next continuation.
  private void schedule(Runnable task) {
    var caller = Thread.currentThread();
    if (!caller.isVirtual() && (!caller.equals(world.thread()) || equals(world.current()))) {
      // Called by the JDK thread that unblocks monitor waiters, or at the end of this fiber's own
      // step if the monitor was released just as it blocked.
      unblocked = task;
      LockSupport.unpark(world.thread());
      return;
    }
    continuation = task;
    if (!stepping) {
      process.after(process.machine().wakeUpNanos(), this::step);
    }
  }

  /// Runs the fiber until it next blocks.
  void step() {
    var task = continuation;
    continuation = null;
    while (task != null) {
      var before = world.current();
      world.setCurrent(this);
      try {
        task.run();
      } finally {
        world.setCurrent(before);
      }
      task = waitsForMonitor() ? awaitMonitor() : null;
    }
  }

  private boolean waitsForMonitor() {
    if (ended || parked || continuation != null) {
      return false;
    }
    return switch (thread.getState()) {
      case BLOCKED, RUNNABLE -> true;
      case NEW, WAITING, TIMED_WAITING, TERMINATED -> false;
    };
  }

  /// Virtual time stands still meanwhile, so the length of the wait cannot affect the run.
  private Runnable awaitMonitor() {
    for (int polls = 0; polls < MONITOR_POLLS_MAX; polls++) {
      var task = unblocked;
      if (task != null) {
        unblocked = null;
        return task;
      }
      LockSupport.parkNanos(this, MONITOR_POLL_NANOS);
    }
    throw new IllegalStateException(
        thread.getName()
            + " waits for a monitor: use a Lock, not synchronized, around blocking code");
  }

  /// Schedules the fiber to continue. Callable from the simulation thread or any fiber.
  public void wake() {
    LockSupport.unpark(thread);
  }

  /// Wakes the fiber and runs it immediately.
  void wakeAndStep() {
    stepping = true;
    try {
      LockSupport.unpark(thread);
    } finally {
      stepping = false;
    }
    step();
  }

  /// Interrupts and runs a fiber of a dead process; some waits end only on an interrupt.
  void interruptAndStep() {
    stepping = true;
    try {
      thread.interrupt();
    } finally {
      stepping = false;
    }
    step();
  }

  /// Parks until woken; may return spuriously. Called by the fiber itself.
  void await() {
    parked = true;
    LockSupport.park(this);
    parked = false;
    process.checkAlive();
  }

  /// Sleeps in virtual time. Called by the fiber itself.
  public void sleep(long nanos) {
    sleep(nanos, () -> false);
  }

  /// Sleeps, and then stays parked until woken if `staysParked` says so. That saves a switch to a
  /// fiber that would only park again. `staysParked` runs at most once, on the simulation thread.
  void sleep(long nanos, BooleanSupplier staysParked) {
    sleepElapsed = false;
    process.after(
        nanos,
        () -> {
          sleepElapsed = true;
          if (continuation != null || !staysParked.getAsBoolean()) {
            wakeAndStep();
          }
        });
    while (!sleepElapsed) {
      await();
    }
  }

  /// Waits until `done`, rechecking on each wake-up; returns false after `nanos`. Called by the
  /// fiber itself.
  public boolean await(BooleanSupplier done, long nanos) {
    long deadline = world.now() + nanos;
    process.after(nanos, this::wake);
    while (!done.getAsBoolean()) {
      if (world.now() >= deadline) {
        return false;
      }
      await();
    }
    return true;
  }

  boolean isEnded() {
    return ended;
  }

  SimProcess process() {
    return process;
  }

  @Override
  public String toString() {
    return process.machine().name() + "/" + thread.getName();
  }
}
