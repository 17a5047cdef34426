package dev.cairn.pd;

import java.util.ArrayDeque;
import java.util.Deque;

/// Close actions, run in reverse order of registration. Not thread-safe.
final class CloseStack {
  private final Deque<Runnable> actions = new ArrayDeque<>();

  void add(Runnable action) {
    actions.push(action);
  }

  void close() {
    while (!actions.isEmpty()) {
      actions.pop().run();
    }
  }
}
