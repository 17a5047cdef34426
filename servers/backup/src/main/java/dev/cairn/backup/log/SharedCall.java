package dev.cairn.backup.log;

import dev.cairn.base.env.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs an asynchronous call one at a time. A caller gets the result of a call that started after
/// it asked, and shares that call with all others who asked meanwhile.
///
/// Thread: the given loop, on which the results complete too.
///
/// @param <T> the call's result
final class SharedCall<T> {
  private final Loop loop;
  private final Supplier<CompletableFuture<T>> call;
  private boolean running;
  private @Nullable CompletableFuture<T> next;

  SharedCall(Loop loop, Supplier<CompletableFuture<T>> call) {
    this.loop = loop;
    this.call = call;
  }

  CompletableFuture<T> request() {
    var result = next == null ? new CompletableFuture<T>() : next;
    next = result;
    startIfIdle();
    return result;
  }

  private void startIfIdle() {
    var result = next;
    if (running || result == null) {
      return;
    }
    running = true;
    next = null;
    var _ =
        call.get()
            .whenComplete((value, failure) ->
                loop.execute(() -> {
                  running = false;
                  if (failure == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(failure);
                  }
                  startIfIdle();
                }));
  }
}
