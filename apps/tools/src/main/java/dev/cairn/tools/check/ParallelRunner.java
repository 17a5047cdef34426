package dev.cairn.tools.check;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/// Runs blocking tasks with bounded parallelism.
public final class ParallelRunner {
  private ParallelRunner() {}

  /// Runs all tasks, at most `parallelism` at a time, and waits for them. Rethrows the exception of
  /// the first failed task in list order.
  public static void run(List<Runnable> tasks, int parallelism) {
    var permits = new Semaphore(parallelism);
    List<? extends Future<?>> running;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      running =
          tasks.stream()
              .map(task ->
                  threads.submit(() -> {
                    permits.acquireUninterruptibly();
                    try {
                      task.run();
                    } finally {
                      permits.release();
                    }
                  }))
              .toList();
    }
    for (var entry : running) {
      try {
        entry.get();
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
