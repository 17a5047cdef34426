package dev.cairn.client.error;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The transaction was rolled back because another one wrote the same key or expired its locks. It
/// is safe to run it again from the start.

public final class ConflictException extends CairnException {
  private static final long serialVersionUID = 1;

  /// Creates an exception with this message and an optional cause.
  public ConflictException(String message, @Nullable Throwable cause) {
    super(ErrorCode.REQUEST_FAILED, message, cause);
  }
}
