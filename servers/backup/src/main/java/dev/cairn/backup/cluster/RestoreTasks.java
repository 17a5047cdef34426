package dev.cairn.backup.cluster;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a bounded number of blocking tasks at a time. The first failure ends the group. For use by
/// one thread.
final class RestoreTasks implements AutoCloseable {
  /// Not virtual threads. The tasks call RocksDB and zstd, and initialize classes. Each of these
  /// keeps a carrier thread, of which there is one per processor, from the task that the others
  /// wait for.
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("restore-", 0).daemon().factory());

  private final List<Future<?>> running = new ArrayList<>();
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  private final Semaphore slots;

  /// Groups that share `slots` share the limit.
  RestoreTasks(Semaphore slots) {
    this.slots = slots;
  }

  /// Runs `action` for all items, and rethrows the first failure.
  static <T> void forEach(List<T> items, int concurrency, Consumer<T> action) {
    try (var tasks = new RestoreTasks(new Semaphore(concurrency))) {
      items.forEach(item -> tasks.start(() -> action.accept(item)));
      tasks.awaitAll();
    }
  }

  /// Waits for a free slot and starts `task`, or rethrows the failure of an earlier one.
  void start(Runnable task) {
    for (var earlier = running.iterator(); earlier.hasNext(); ) {
      var next = earlier.next();
      if (next.isDone()) {
        earlier.remove();
        await(next);
      }
    }
    try {
      slots.acquire();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    var failed = failure.get();
    if (failed != null) {
      slots.release();
      throw failed;
    }
    running.add(
        threads.submit(() -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            // Recorded before the slot is free, so that no further task starts.
            failure.compareAndSet(null, e);
            throw e;
          } finally {
            slots.release();
          }
        }));
  }

  void awaitAll() {
    running.forEach(RestoreTasks::await);
    running.clear();
  }

  /// Blocks for a result, and rethrows an unchecked failure as it is.
  private static <T> T await(Future<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      throw interrupted(e);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "the restore failed: " + failed.getCause(), failed);
    }
  }

  private static CairnException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CairnException(ErrorCode.REQUEST_FAILED, "the restore was interrupted", cause);
  }

  /// Interrupts the tasks that still run, and waits for them.
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
