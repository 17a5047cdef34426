package dev.cairn.rpc.channel;

import dev.cairn.base.env.Loop;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A [Loop] on a Netty I/O thread, so that input is handled without waking another thread.
final class IoLoop implements Loop {
  private final EventExecutor thread;
  private final Consumer<Throwable> onFatal;

  /// No new tasks are accepted and no timers run.
  private volatile boolean closed;

  /// No task runs, not even a queued one.
  private volatile boolean failed;

  IoLoop(EventExecutor thread, Consumer<Throwable> onFatal) {
    this.thread = thread;
    this.onFatal = onFatal;
  }

  @Override
  public void execute(Runnable task) {
    if (closed) {
      return;
    }
    try {
      thread.execute(() -> run(task));
    } catch (RejectedExecutionException unused) {
      // The thread has stopped; treat the loop as closed.
      closed = true;
    }
  }

  private void run(Runnable task) {
    if (failed) {
      return;
    }
    try {
      task.run();
    } catch (Throwable thrown) {
      failed = true;
      closed = true;
      onFatal.accept(thrown);
    }
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    Runnable unlessClosed =
        () -> {
          if (!closed) {
            run(task);
          }
        };
    try {
      var timer = thread.schedule(unlessClosed, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    } catch (RejectedExecutionException unused) {
      closed = true;
      return () -> {};
    }
  }

  @Override
  public boolean inLoop() {
    return thread.inEventLoop();
  }

  /// Leaves the thread running, because it is shared.
  @Override
  public void close() {
    closed = true;
    if (!inLoop() && !thread.isShuttingDown()) {
      var unused = thread.submit(() -> {}).awaitUninterruptibly();
    }
  }
}
