package dev.cairn.base.env;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Repeats a task on a [Loop] until the loop is closed. A delay counts from the end of a run, so
/// runs never overlap. A task that blocks, as on a hung disk, needs a loop of its own.
public final class Periodic {
  private Periodic() {}

  /// Handles the end of a call.
  ///
  /// @param <T> the call's result
  public interface ResultHandler<T> {
    /// Returns the delay until the next call. The result is null if the call has failed.
    Duration onResult(@Nullable T result, @Nullable Throwable failure);
  }

  /// Queues the first run now.
  public static void run(Loop loop, Duration interval, Runnable task) {
    loop.execute(() -> repeat(loop, interval, task));
  }

  /// Starts the first run after one interval.
  public static void runLater(Loop loop, Duration interval, Runnable task) {
    loop.schedule(interval, () -> repeat(loop, interval, task));
  }

  private static void repeat(Loop loop, Duration interval, Runnable task) {
    task.run();
    runLater(loop, interval, task);
  }

  /// Repeats an asynchronous call, such as one to PD, whether it succeeds or fails. The first call
  /// starts on the caller's thread, and the returned future completes normally when it has ended.
  public static CompletableFuture<?> poll(
      Loop loop, Duration interval, Supplier<CompletableFuture<?>> call) {
    Runnable next =
        () -> {
          var unused = poll(loop, interval, call);
        };
    return call.get().handle((result, failure) -> loop.schedule(interval, next));
  }

  /// Repeats an asynchronous call at the pace that `handler` sets. Both run on the loop.
  public static <T> void poll(
      Loop loop, Supplier<CompletableFuture<T>> call, ResultHandler<T> handler) {
    loop.execute(() -> {
      var unused =
          call.get()
              .whenComplete((result, failure) ->
                  loop.execute(() ->
                      loop.schedule(
                          handler.onResult(result, failure), () -> poll(loop, call, handler))));
    });
  }
}
