package dev.cairn.sim.runtime;

import dev.cairn.base.env.Env;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a process on a machine. When it ends, only the disk's contents remain.
///
/// Used by the simulation thread and the process's fibers.
public final class SimProcess {
  private static final int UNWINDING_PASSES_MAX = 1000;

  private final Machine machine;
  private final SimLoops loops;
  private final Env env;
  private final Consumer<Throwable> onBroken;
  private final List<Fiber> fibers = new ArrayList<>();
  private List<Runnable> postponed = new ArrayList<>();
  private boolean alive = true;
  private boolean paused;
  private long portCallsLeft = Long.MAX_VALUE;
  private @Nullable Runnable onDeath;

  /// @param onBroken receives uncaught exceptions
  SimProcess(Machine machine, Consumer<Throwable> onBroken) {
    this.machine = machine;
    this.onBroken = onBroken;
    this.loops = new SimLoops(this);
    this.env =
        new Env(
            machine.clock().seenBy(this),
            new SimDice(machine.chance().fork()),
            machine.disk().usedBy(this),
            loops);
  }

  public Machine machine() {
    return machine;
  }

  public Env env() {
    return env;
  }

  public boolean isAlive() {
    return alive;
  }

  boolean isPaused() {
    return paused;
  }

  /// Runs `body` on a new fiber.
  public void spawn(String name, Runnable body) {
    if (alive) {
      fibers.removeIf(Fiber::isEnded);
      fibers.add(Fiber.start(this, name, body));
    }
  }

  Fiber fiber(String name, Runnable body) {
    var fiber = Fiber.start(this, name, body);
    fibers.add(fiber);
    return fiber;
  }

  /// Schedules an action, which is dropped if the process is dead by then.
  public void after(long nanos, Runnable action) {
    machine.world().after(this, nanos, action);
  }

  void postpone(Runnable action) {
    postponed.add(action);
  }

  void broke(Throwable thrown) {
    if (alive) {
      onBroken.accept(thrown);
    }
  }

  /// Throws if the process is dead. Called on every access to the environment.
  public void checkAlive() {
    if (!alive) {
      throw new ProcessKilled(machine.name());
    }
  }

  /// Marks an external access, at which the process may stall or be killed.
  public void yieldPoint() {
    checkAlive();
    if (--portCallsLeft == 0) {
      die();
      throw new ProcessKilled(machine.name());
    }
    if (machine.stalls()) {
      var fiber = machine.world().current();
      if (fiber != null && fiber.process() == this) {
        fiber.pause(machine.stallNanos());
      }
    }
  }

  /// Kills the process at its `portCalls`-th yield point from now, and then runs `then`.
  public void killAfter(long portCalls, Runnable then) {
    portCallsLeft = portCalls;
    onDeath = then;
  }

  /// Suspends all its threads while virtual time continues.
  public void pause() {
    paused = true;
  }

  public void resume() {
    paused = false;
    var waiting = postponed;
    postponed = new ArrayList<>();
    waiting.forEach(action -> after(0, action));
  }

  /// Kills the process immediately. Must not be called from a fiber.
  public void kill() {
    if (alive) {
      alive = false;
      bury();
    }
  }

  /// Kills the process from one of its fibers, which cannot unwind the others itself.
  private void die() {
    alive = false;
    machine
        .world()
        .after(
            0,
            () -> {
              bury();
              if (onDeath != null) {
                onDeath.run();
              }
            });
  }

  private void bury() {
    paused = false;
    postponed.clear();
    unwind();
    machine.processEnded();
  }

  private void unwind() {
    for (int pass = 0; pass < UNWINDING_PASSES_MAX; pass++) {
      fibers.removeIf(Fiber::isEnded);
      if (fibers.isEmpty()) {
        return;
      }
      List.copyOf(fibers).forEach(Fiber::interruptAndStep);
    }
    throw new IllegalStateException("threads of a dead process are still running: " + fibers);
  }
}
