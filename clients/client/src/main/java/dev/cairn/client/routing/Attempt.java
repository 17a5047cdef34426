package dev.cairn.client.routing;

import org.jspecify.annotations.Nullable;

/// The result of sending a request once.
///
/// @param response null unless the Region served the request
/// @param <R> the response type

public record Attempt<R>(Outcome outcome, @Nullable R response) {
  /// What became of a request.
  public enum Outcome {
    /// The Region served it.
    SERVED,
    /// It was certainly not executed, and can be retried.
    NOT_EXECUTED,
    /// It may have been executed, or may still be.
    UNDETERMINED,
    /// It was not executed, because it or its response is too large.
    TOO_LARGE
  }

  /// An attempt with this outcome, which keeps `response` only if it was served.
  public static <R> Attempt<R> of(Outcome outcome, @Nullable R response) {
    return new Attempt<>(outcome, outcome == Outcome.SERVED ? response : null);
  }

  /// Whether the Region served the request.
  public boolean isServed() {
    return outcome == Outcome.SERVED;
  }

  /// Whether the request may have been executed without a response.
  public boolean isUndetermined() {
    return outcome == Outcome.UNDETERMINED;
  }
}
