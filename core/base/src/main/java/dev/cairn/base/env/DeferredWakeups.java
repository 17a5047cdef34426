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
public final class DeferredWakeups {
  private static final ThreadLocal<@Nullable DeferredWakeups> CURRENT = new ThreadLocal<>();

  private final Executor afterPendingWork;
  private @Nullable SystemLoop deferred;

  private DeferredWakeups(Executor afterPendingWork) {
    this.afterPendingWork = afterPendingWork;
  }

  /// Enables deferred wake-ups for the calling thread.
  ///
  /// @param afterPendingWork runs a task on this thread after its pending work
  public static void begin(Executor afterPendingWork) {
    CURRENT.set(new DeferredWakeups(afterPendingWork));
  }

  /// Wakes a loop that has received a task, immediately or deferred.
  static void wake(SystemLoop loop) {
    var current = CURRENT.get();
    if (current == null) {
      loop.wake();
    } else {
      current.add(loop);
    }
  }

  private void add(SystemLoop loop) {
    if (deferred != null) {
      flush();
      loop.wake();
      return;
    }
    deferred = loop;
    try {
      afterPendingWork.execute(this::flush);
    } catch (RejectedExecutionException unused) {
      // The thread is shutting down.
      flush();
    }
  }

  private void flush() {
    var pending = deferred;
    deferred = null;
    if (pending != null) {
      pending.wake();
    }
  }
}
