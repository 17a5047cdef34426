package dev.cairn.store.snapshot;

import java.io.IOException;
import java.io.Serial;

/// Simulates a process crash just before or after the n-th step. Every later step fails until the
/// injector is reset.
final class Fuse {
  private int steps;
  private int blowAt;
  private boolean after;
  private boolean blown;

  /// Thrown by the step that crashes, and by every later one.
  static final class Blown extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    Blown() {
      super("simulated crash");
    }
  }

  /// A disk operation.
  interface Step<T> {
    T take() throws IOException;
  }

  /// Resets, and arms a crash at step `at`, counted from 1; 0 for none.
  void light(int at, boolean afterIt) {
    steps = 0;
    blowAt = at;
    after = afterIt;
    blown = false;
  }

  /// Resets with no crash armed.
  void out() {
    light(0, false);
  }

  /// Runs a step, or throws if the process crashes at or before it.
  <T> T step(Step<T> step) throws IOException {
    enter();
    T result = step.take();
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
    if (blown) {
      throw new Blown();
    }
    steps++;
    if (steps == blowAt && !after) {
      blown = true;
      throw new Blown();
    }
  }

  private void leave() {
    if (!blown && blowAt > 0 && steps >= blowAt) {
      blown = true;
    }
    if (blown) {
      throw new Blown();
    }
  }
}
