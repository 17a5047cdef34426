package dev.cairn.store.snapshot;

import java.io.IOException;
import java.io.Serial;

/// Simulates a process crash just before or after the n-th step. Every later step fails until the
/// injector is reset.
final class CrashInjector {
  private int steps;
  private int crashAt;
  private boolean after;
  private boolean crashed;

  /// Thrown by the step that crashes, and by every later one.
  static final class SimulatedCrash extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    SimulatedCrash() {
      super("simulated crash");
    }
  }

  /// A disk operation.
  interface Step<T> {
    T run() throws IOException;
  }

  /// Resets, and arms a crash at step `at`, counted from 1; 0 for none.
  void arm(int at, boolean afterStep) {
    steps = 0;
    crashAt = at;
    after = afterStep;
    crashed = false;
  }

  /// Resets with no crash armed.
  void disarm() {
    arm(0, false);
  }

  /// Runs a step, or throws if the process crashes at or before it.
  <T> T step(Step<T> step) throws IOException {
    enter();
    T result = step.run();
    leave();
    return result;
  }

  /// Runs a step that throws no checked exception.
  void run(Runnable step) {
    enter();
    step.run();
    leave();
  }

  private void enter() {
    if (crashed) {
      throw new SimulatedCrash();
    }
    steps++;
    if (steps == crashAt && !after) {
      crashed = true;
      throw new SimulatedCrash();
    }
  }

  private void leave() {
    if (!crashed && crashAt > 0 && steps >= crashAt) {
      crashed = true;
    }
    if (crashed) {
      throw new SimulatedCrash();
    }
  }
}
