package dev.cairn.client.policy;

/// The state of the circuit breaker of one store.
public enum BreakerState {
  /// Requests are sent.
  CLOSED,
  /// No request is sent.
  OPEN,
  /// One request is sent as a probe. Its result closes the breaker or opens it again.
  HALF_OPEN
}
