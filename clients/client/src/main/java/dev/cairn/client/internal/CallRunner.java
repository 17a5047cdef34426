package dev.cairn.client.internal;

import dev.cairn.client.routing.CallDeadline;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Where the calls of the public API run. Thread-safe.

public interface CallRunner {
  /// Calls wait only for the threads of their own lane.
  enum Lane {
    /// New transactions.
    NEW,
    /// Reads outside a transaction, for which the functions of new transactions may be waiting.
    READ,
    /// The reads of open transactions, and the transactions that other asynchronous calls start.
    OPEN,
    /// Commits, for whose locks the other calls may be waiting.
    COMMIT
  }

  /// Never closes, and runs everything on the calling thread. For the simulator.
  CallRunner INLINE =
      new CallRunner() {
        @Override
        public boolean isClosed() {
          return false;
        }

        @Override
        public <T> CompletableFuture<T> submit(
            Lane lane, @Nullable CallDeadline deadline, Supplier<T> call) {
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

  /// Has `callback` run when the client closes. Returns what cancels that.
  default Runnable onClose(Runnable callback) {
    return () -> {};
  }

  /// Runs a blocking call on another thread. It fails if none is free in time.
  ///
  /// @param deadline ends the future even if the call still runs; null for a call that ends by its
  ///   own timeouts
  <T> CompletableFuture<T> submit(Lane lane, @Nullable CallDeadline deadline, Supplier<T> call);

  /// The same in the runner's default lane, without a deadline.
  default <T> CompletableFuture<T> submit(Supplier<T> call) {
    return submit(Lane.READ, null, call);
  }

  /// The same runner with [Lane#OPEN] as its default lane.
  default CallRunner forOpenTransaction() {
    var runner = this;
    return new CallRunner() {
      @Override
      public boolean isClosed() {
        return runner.isClosed();
      }

      @Override
      public <T> CompletableFuture<T> submit(
          Lane lane, @Nullable CallDeadline deadline, Supplier<T> call) {
        return runner.submit(lane == Lane.READ ? Lane.OPEN : lane, deadline, call);
      }
    };
  }
}
