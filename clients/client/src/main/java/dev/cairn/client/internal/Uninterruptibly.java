package dev.cairn.client.internal;

import dev.cairn.base.error.CairnException;

/// Runs a release or a close, which a cancelled task still has to do.
public final class Uninterruptibly {
  private Uninterruptibly() {}

  /// Runs the idempotent `action`, and again if an interrupt makes it fail. The thread's interrupt
  /// flag is set afterwards if it was set before or meanwhile.
  public static void run(Runnable action) {
    boolean wasInterrupted = false;
    try {
      while (true) {
        wasInterrupted |= Thread.interrupted();
        try {
          action.run();
          return;
        } catch (CairnException e) {
          if (!Thread.currentThread().isInterrupted()) {
            throw e;
          }
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
