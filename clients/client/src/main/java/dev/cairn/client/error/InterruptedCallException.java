package dev.cairn.client.error;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The calling thread was interrupted. The call had no effect, and the interrupt flag is set.

public final class InterruptedCallException extends CairnException {
  private static final long serialVersionUID = 1;

  /// Creates an exception with this message and an optional cause.
  public InterruptedCallException(String message, @Nullable Throwable cause) {
    super(ErrorCode.REQUEST_FAILED, message, cause);
  }
}
