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

  private final SimMachine machine;
  private final SimLoops loops;
  private final Env env;
  private final Consumer<Throwable> onFatal;
  private final List<Fiber> fibers = new ArrayList<>();
  private List<Runnable> postponed = new ArrayList<>();
  private boolean alive = true;
  private boolean paused;
  private long yieldPointsLeft = Long.MAX_VALUE;
  private @Nullable Runnable onDeath;

  /// @param onFatal receives uncaught exceptions
  SimProcess(SimMachine machine, Consumer<Throwable> onFatal) {
    this.machine = machine;
    this.onFatal = onFatal;
    this.loops = new SimLoops(this);
    this.env =
        new Env(
            machine.clock().viewFor(this),
            machine.random().fork(),
            machine.disk().viewFor(this),
            loops);
  }

  public SimMachine machine() {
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

  void onUncaughtException(Throwable thrown) {
    if (alive) {
      onFatal.accept(thrown);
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
    if (--yieldPointsLeft == 0) {
      killFromFiber();
      throw new ProcessKilled(machine.name());
    }
    if (machine.shouldStall()) {
      var fiber = machine.world().current();
      if (fiber != null && fiber.process() == this) {
        fiber.sleep(machine.stallNanos());
      }
    }
  }

  /// Kills the process at its `yieldPoints`-th yield point from now, and then runs `afterDeath`.
  public void killAfter(long yieldPoints, Runnable afterDeath) {
    yieldPointsLeft = yieldPoints;
    onDeath = afterDeath;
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
      cleanUp();
    }
  }

  /// Kills the process from one of its fibers, which cannot unwind the others itself.
  private void killFromFiber() {
    alive = false;
    machine
        .world()
        .after(
            0,
            () -> {
              cleanUp();
              if (onDeath != null) {
                onDeath.run();
              }
            });
  }

  private void cleanUp() {
    paused = false;
    postponed.clear();
    unwind();
    machine.onProcessExit();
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
