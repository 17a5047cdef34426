package dev.cairn.client.routing;

import dev.cairn.client.policy.BreakerState;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Receives the events that a client counts. Thread-safe; no method blocks.

public interface ClientMetrics {
  /// Counts nothing.
  ClientMetrics NONE = new ClientMetrics() {};

  /// What is retried.
  enum RetryLevel {
    /// A request within one call.
    REQUEST,
    /// A transaction, after a conflict or deadlock.
    TRANSACTION,
    /// A user operation, by its retry policy.
    OPERATION
  }

  /// A call of the public API has ended; `failure` is null on success.
  default void onCall(String operation, long nanos, @Nullable Throwable failure) {}

  /// A retry follows.
  default void onRetry(RetryLevel level) {}

  /// A request was not served; `reason` is one of a few fixed names.
  default void onRequestFailure(String reason) {}

  /// A replica read was also sent to a second replica.
  default void onHedge() {}

  /// A BatchCommands message was sent.
  default void onBatch(int requests) {}

  /// A store is used for the first time.
  default void onStoreAdded(long store, Supplier<BreakerState> state) {}

  /// A store has left the cluster, or the client is closing.
  default void onStoreRemoved(long store) {}

  /// A circuit breaker has changed its state.
  default void onBreakerTransition(long store, BreakerState state) {}

  /// A circuit breaker has refused a request.
  default void onBreakerRejection(long store) {}
}
