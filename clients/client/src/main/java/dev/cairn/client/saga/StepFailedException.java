package dev.cairn.client.saga;

import org.jspecify.annotations.Nullable;

/// A business failure, such as a declined payment. Thrown by an action or try, it compensates the
/// run without retries.
public class StepFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Creates a failure whose message appears in [RunStatus#failure].
  public StepFailedException(String message) {
    super(message);
  }

  /// The same, with a cause.
  public StepFailedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
