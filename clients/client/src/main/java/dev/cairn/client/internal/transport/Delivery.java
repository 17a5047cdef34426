package dev.cairn.client.internal.transport;

import org.jspecify.annotations.Nullable;

/// What became of a request to a store.
///
/// @param response null unless the outcome is `RESPONDED`
/// @param reason empty if the store responded
/// @param <R> the response type

public record Delivery<R>(Outcome outcome, @Nullable R response, String reason) {
  /// The possible results.
  public enum Outcome {
    /// The store responded.
    RESPONDED,
    /// The request never left the client.
    NOT_SENT,
    /// The request was sent and may have been executed.
    NO_RESPONSE,
    /// The store failed the RPC without executing it, and would do so again.
    REJECTED
  }

  static <R> Delivery<R> of(R response) {
    return new Delivery<>(Outcome.RESPONDED, response, "");
  }

  static <R> Delivery<R> failed(Outcome outcome, String reason) {
    return new Delivery<>(outcome, null, reason);
  }
}
