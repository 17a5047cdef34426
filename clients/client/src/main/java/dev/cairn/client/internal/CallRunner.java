package dev.cairn.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Where the calls of the public API run. Thread-safe.

public interface CallRunner {
  /// Never closes, and runs everything on the calling thread. For the simulator.
  CallRunner INLINE =
      new CallRunner() {
        @Override
        public boolean isClosed() {
          return false;
        }

        @Override
        public <T> CompletableFuture<T> submit(Supplier<T> call) {
          return CompletableFuture.supplyAsync(call, Runnable::run);
        }
      };

  /// Whether the client is closed.
  boolean isClosed();

  /// Throws [IllegalStateException] if the client is closed.
  default void checkOpen() {
    if (isClosed()) {
      throw new IllegalStateException("the client is closed");
    }
  }

  /// Runs a blocking call on another thread.
  <T> CompletableFuture<T> submit(Supplier<T> call);
}
