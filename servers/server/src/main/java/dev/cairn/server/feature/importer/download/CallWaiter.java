package dev.cairn.server.feature.importer.download;

import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Blocks the thread of one call. Its waits throw [CancellationException] once the client has gone
/// or the store stops. Thread-safe.
final class CallWaiter {
  private final Loop timers;
  private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

  CallWaiter(Loop timers) {
    this.timers = timers;
  }

  void cancel() {
    cancelled.complete(true);
  }

  void checkActive() {
    if (cancelled.isDone()) {
      throw new CancellationException();
    }
  }

  /// Starts an operation and waits for the result that it passes to its callback.
  <T> T await(Consumer<Consumer<T>> operation) {
    checkActive();
    var result = new CompletableFuture<T>();
    operation.accept(result::complete);
    var _ = CompletableFuture.anyOf(result, cancelled).join();
    checkActive();
    return result.join();
  }

  void pause(Duration time) {
    var _ = this.<Boolean>await(done -> timers.schedule(time, () -> done.accept(true)));
  }
}
