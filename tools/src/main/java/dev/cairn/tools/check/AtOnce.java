package dev.cairn.tools.check;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/// Runs blocking tasks with bounded parallelism.
public final class AtOnce {
  private AtOnce() {}

  /// Runs all tasks, at most `atOnce` at a time, and waits for them. Rethrows the exception of the
  /// first failed task in list order.
  public static void run(List<Runnable> tasks, int atOnce) {
    var room = new Semaphore(atOnce);
    List<? extends Future<?>> running;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      running =
          tasks.stream()
              .map(task ->
                  threads.submit(() -> {
                    room.acquireUninterruptibly();
                    try {
                      task.run();
                    } finally {
                      room.release();
                    }
                  }))
              .toList();
    }
    for (var one : running) {
      try {
        one.get();
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof RuntimeException thrown
            ? thrown
            : new CompletionException(failed.getCause());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new CompletionException(interrupted);
      }
    }
  }
}
