package dev.cairn.base.error;

import org.jspecify.annotations.Nullable;

/// An error for an operator or user to act on. The message ends with [ErrorCode#advice] only for
/// codes whose remedy is always the same.
public class CairnException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;

  /// Creates an error whose `message` says what is wrong and, if the code does not, what to do.
  public CairnException(ErrorCode code, String message) {
    this(code, message, null);
  }

  /// The same, with a cause.
  public CairnException(ErrorCode code, String message, @Nullable Throwable cause) {
    this(code, message, cause, /* hasStackTrace= */ true);
  }

  /// The same, optionally without the cost of a stack trace.
  protected CairnException(
      ErrorCode code, String message, @Nullable Throwable cause, boolean hasStackTrace) {
    super(code.withHint(message), cause, /* enableSuppression= */ true, hasStackTrace);
    this.code = code;
  }

  /// The kind of error.
  public final ErrorCode code() {
    return code;
  }
}
