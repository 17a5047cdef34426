package dev.cairn.base.env;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Runs loops and pools on platform threads, and spawned tasks on virtual threads. All are daemons,
/// so the process exits when its main thread finishes.
final class SystemLoops implements Loops {
  @Override
  public Loop open(String name, Consumer<Throwable> onFatal) {
    return SystemLoop.start(name, onFatal);
  }

  @Override
  public Pool pool(String name, int threads, int queueCapacity, Consumer<Throwable> onFatal) {
    return new SystemPool(name, threads, queueCapacity, onFatal);
  }

  @Override
  public void spawn(String name, Runnable task) {
    VirtualThreads.create(name, task).start();
  }

  @Override
  public void spawnOnPlatformThread(String name, Runnable task) {
    var thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  private static final class SystemPool implements Pool {
    private final ThreadPoolExecutor executor;
    private final Consumer<Throwable> onFatal;

    SystemPool(String name, int threads, int queueCapacity, Consumer<Throwable> onFatal) {
      this.onFatal = onFatal;
      var number = new AtomicInteger();
      executor =
          new ThreadPoolExecutor(
              threads,
              threads,
              0,
              TimeUnit.SECONDS,
              new ArrayBlockingQueue<>(queueCapacity),
              task -> {
                var thread = new Thread(task, name + "-" + number.getAndIncrement());
                thread.setDaemon(true);
                return thread;
              },
              new ThreadPoolExecutor.AbortPolicy());
    }

    @Override
    public boolean tryExecute(Runnable task) {
      try {
        executor.execute(() -> run(task));
        return true;
      } catch (java.util.concurrent.RejectedExecutionException unused) {
        return false;
      }
    }

    private void run(Runnable task) {
      try {
        task.run();
      } catch (Throwable thrown) {
        onFatal.accept(thrown);
      }
    }

    @Override
    public void close() {
      executor.shutdown();
      boolean interrupted = false;
      while (!executor.isTerminated()) {
        try {
          var unused = executor.awaitTermination(1, TimeUnit.DAYS);
        } catch (InterruptedException unused) {
          executor.shutdownNow();
          interrupted = true;
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
