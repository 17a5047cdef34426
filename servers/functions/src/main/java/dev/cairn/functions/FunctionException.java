package dev.cairn.functions;

import org.jspecify.annotations.Nullable;

/// A call has failed without an effect, or a module is unusable. The message is for the user.
public final class FunctionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public FunctionException(String message) {
    this(message, null);
  }

  public FunctionException(String message, @Nullable Throwable cause) {
    super(message, cause, false, false);
  }
}
