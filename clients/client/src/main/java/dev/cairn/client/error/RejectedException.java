package dev.cairn.client.error;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The cluster refused the call, for example for a wrong API version or a value that is too large.
/// The call had no effect, and repeating it does not help.

public final class RejectedException extends CairnException {
  private static final long serialVersionUID = 1;

  /// Creates an exception with this message and an optional cause.
  public RejectedException(String message, @Nullable Throwable cause) {
    super(ErrorCode.REQUEST_FAILED, message, cause);
  }
}
