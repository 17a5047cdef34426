package dev.cairn.base.env;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Defers loop wake-ups on a network thread, so that related requests share a disk write. Such
/// requests, like those of a commit in two Regions, arrive together. If the first woke the loop,
/// the second would have to wait for the first one's write. So the wake-up is deferred until a
/// second request arrives or the thread has handled its pending input.
///
/// Such a thread must never block on a task that it submitted, as the loop may still be parked.
///
/// Each instance is confined to one thread.
public final class LateWakes {
  private static final ThreadLocal<@Nullable LateWakes> MINE = new ThreadLocal<>();

  private final Executor endOfTurn;
  private @Nullable SystemLoop first;

  private LateWakes(Executor endOfTurn) {
    this.endOfTurn = endOfTurn;
  }

  /// Enables deferred wake-ups for the calling thread.
  ///
  /// @param endOfTurn runs a task on this thread after its pending work
  public static void begin(Executor endOfTurn) {
    MINE.set(new LateWakes(endOfTurn));
  }

  /// Wakes a loop that has received a task, immediately or deferred.
  static void wake(SystemLoop loop) {
    var mine = MINE.get();
    if (mine == null) {
      loop.wake();
    } else {
      mine.add(loop);
    }
  }

  private void add(SystemLoop loop) {
    if (first != null) {
      end();
      loop.wake();
      return;
    }
    first = loop;
    try {
      endOfTurn.execute(this::end);
    } catch (RejectedExecutionException _) {
      // The thread is shutting down.
      end();
    }
  }

  private void end() {
    var waiting = first;
    first = null;
    if (waiting != null) {
      waiting.wake();
    }
  }
}
