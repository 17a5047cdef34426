package dev.cairn.client.internal.transport;

import org.jspecify.annotations.Nullable;

/// What became of a request to a store.
///
/// @param response null unless the outcome is `RESPONDED`
/// @param reason empty if the store responded
/// @param cause the gRPC status of a rejection, as an exception
/// @param <R> the response type

public record SendOutcome<R>(
    Outcome outcome, @Nullable R response, String reason, @Nullable Throwable cause) {
  /// The possible results.
  public enum Outcome {
    /// The store responded.
    RESPONDED,
    /// The request never left the client, or the store has confirmed that it did not start it.
    NOT_SENT,
    /// The request was sent and may have been executed.
    NO_RESPONSE,
    /// The store failed the RPC without executing it, and would do so again.
    REJECTED
  }

  static <R> SendOutcome<R> of(R response) {
    return new SendOutcome<>(Outcome.RESPONDED, response, "", null);
  }

  static <R> SendOutcome<R> failed(Outcome outcome, String reason) {
    return new SendOutcome<>(outcome, null, reason, null);
  }
}
