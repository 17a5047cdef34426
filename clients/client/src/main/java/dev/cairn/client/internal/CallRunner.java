package dev.cairn.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Where the calls of the public API run. Thread-safe.

public interface CallRunner {
  /// Never closes, and runs everything on the calling thread. For the simulator.
  CallRunner INLINE =
      new CallRunner() {
        @Override
        public void checkOpen() {}

        @Override
        public <T> CompletableFuture<T> submit(Supplier<T> call) {
          return CompletableFuture.supplyAsync(call, Runnable::run);
        }
      };

  /// Throws [IllegalStateException] if the client is closed.
  void checkOpen();

  /// Runs a blocking call on another thread.
  <T> CompletableFuture<T> submit(Supplier<T> call);
}
